package io.replicatedlog.cli.audit;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Makes and checks proofs of inclusion and of consistency, as in RFC 9162, sections 2.1.3 and 2.1.4. */
final class Proofs {

    /** A tree that has the hash of each of its subtrees. */
    @FunctionalInterface
    interface Tree {
        /** The hash above the leaves from {@code from} to before {@code to}. */
        byte[] hash(long from, long to);
    }

    private record Subtree(long from, long to) {}

    private Proofs() {}

    static List<byte[]> inclusion(Tree tree, long index, long size) {
        return hashes(tree, inclusionPath(index, size));
    }

    /** @param oldSize from 1 to {@code size} */
    static List<byte[]> consistency(Tree tree, long oldSize, long size) {
        return hashes(tree, consistencyPath(oldSize, size));
    }

    /** Returns whether the tree with this root has the leaf at this index. */
    static boolean isIncluded(byte[] leafHash, long index, List<byte[]> proof, long size, byte[] root) {
        if (index < 0 || index >= size || leafHash.length != Merkle.HASH_BYTES) {
            return false;
        }
        List<Subtree> path = inclusionPath(index, size);
        if (path.size() != proof.size()) {
            return false;
        }
        byte[] hash = leafHash;
        for (int i = 0; i < path.size(); i++) {
            hash = path.get(i).from() > index ? Merkle.node(hash, proof.get(i)) : Merkle.node(proof.get(i), hash);
        }
        return Arrays.equals(hash, root);
    }

    /** Returns whether the new tree begins with the leaves of the old one. There is no proof for an empty old tree. */
    static boolean isConsistent(long oldSize, byte[] oldRoot, List<byte[]> proof, long size, byte[] root) {
        if (oldSize < 1 || oldSize > size) {
            return false;
        }
        List<Subtree> path = consistencyPath(oldSize, size);
        if (path.size() != proof.size()) {
            return false;
        }
        byte[] oldHash = oldRoot;
        byte[] hash = oldRoot;
        for (int i = 0; i < path.size(); i++) {
            if (path.get(i).to() == oldSize) {
                oldHash = proof.get(i);
                hash = oldHash;
            } else if (path.get(i).to() < oldSize) {
                oldHash = Merkle.node(proof.get(i), oldHash);
                hash = Merkle.node(proof.get(i), hash);
            } else {
                hash = Merkle.node(hash, proof.get(i));
            }
        }
        return Arrays.equals(oldHash, oldRoot) && Arrays.equals(hash, root);
    }

    /** The siblings on the way from a leaf up to the root. */
    private static List<Subtree> inclusionPath(long index, long size) {
        List<Subtree> path = new ArrayList<>();
        Subtree at = new Subtree(0, size);
        while (at.to() - at.from() > 1) {
            at = descend(at, index, path);
        }
        return path;
    }

    /** The largest subtree that ends with the old tree, unless it is the old tree; then the siblings up to the root. */
    private static List<Subtree> consistencyPath(long oldSize, long size) {
        List<Subtree> path = new ArrayList<>();
        Subtree at = new Subtree(0, size);
        while (at.to() > oldSize) {
            at = descend(at, oldSize - 1, path);
        }
        if (at.from() > 0) {
            path.add(0, at);
        }
        return path;
    }

    /** Returns the child that has the leaf, and puts the other child in front of the path. */
    private static Subtree descend(Subtree parent, long leaf, List<Subtree> path) {
        long middle = Merkle.middle(parent.from(), parent.to());
        Subtree left = new Subtree(parent.from(), middle);
        Subtree right = new Subtree(middle, parent.to());
        path.add(0, leaf < middle ? right : left);
        return leaf < middle ? left : right;
    }

    private static List<byte[]> hashes(Tree tree, List<Subtree> path) {
        return path.stream().map(part -> tree.hash(part.from(), part.to())).toList();
    }
}
