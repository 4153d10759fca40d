package io.replicatedlog.cli.audit;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.List;

/** The hashes of a Merkle tree, as in RFC 6962, section 2.1. Thread-safe. */
final class Merkle {

    static final int HASH_BYTES = 32;

    private static final byte[] LEAF = {0};
    private static final byte[] NODE = {1};

    private static final ThreadLocal<MessageDigest> SHA_256 = ThreadLocal.withInitial(() -> {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    });

    private Merkle() {}

    static byte[] sha256(byte[]... parts) {
        MessageDigest digest = SHA_256.get();
        for (byte[] part : parts) {
            digest.update(part);
        }
        return digest.digest();
    }

    static byte[] leaf(byte[] content) {
        return sha256(LEAF, content);
    }

    static byte[] node(byte[] left, byte[] right) {
        return sha256(NODE, left, right);
    }

    /** The root above the hashes of leaves, or of complete subtrees of one size. The last subtree may be smaller. */
    static byte[] root(List<byte[]> hashes) {
        return hashes.isEmpty() ? sha256() : root(hashes, 0, hashes.size());
    }

    private static byte[] root(List<byte[]> hashes, int from, int to) {
        if (to - from == 1) {
            return hashes.get(from);
        }
        int middle = (int) middle(from, to);
        return node(root(hashes, from, middle), root(hashes, middle, to));
    }

    /** The first leaf of the right child, in a subtree with at least two leaves. */
    static long middle(long from, long to) {
        return from + Long.highestOneBit(to - from - 1);
    }
}
