package io.replicatedlog.settings;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.security.MessageDigest;
import java.util.Arrays;
import java.util.List;

/**
 * The bearer token (RFC 6750) that authenticates calls between nodes. Two secrets are configured while the secret is
 * changed on one node after another: every node accepts both and sends the first. Immutable; {@link #toString} does not
 * reveal it.
 */
public final class ClusterSecret {

    /** The format that {@link #parse} accepts; RFC 6750 defines the characters. */
    static final String ALLOWED = "one secret, or two with a comma between them, each of 16 to 256 letters, digits"
            + " and any of - . _ ~ + / =";

    private static final String SCHEME = "Bearer ";
    private static final int MOST = 2;

    private final List<String> secrets;

    private ClusterSecret(List<String> secrets) {
        this.secrets = secrets;
    }

    /**
     * Parses the configured value.
     *
     * @throws IllegalArgumentException if the value does not match {@link #ALLOWED}; the message does not contain
     *     it
     */
    static ClusterSecret parse(String value) {
        List<String> secrets =
                Arrays.stream(value.split(",", -1)).map(String::strip).toList();
        boolean wellFormed = secrets.stream().allMatch(secret -> secret.matches("[A-Za-z0-9._~+/=-]{16,256}"));
        if (!wellFormed || secrets.size() > MOST) {
            throw new IllegalArgumentException("not a cluster secret");
        }
        return new ClusterSecret(secrets);
    }

    /** The header {@code Authorization} for calls to other nodes. */
    public String authorization() {
        return SCHEME + secrets.get(0);
    }

    /**
     * Checks the header {@code Authorization} of a call, in constant time: the duration reveals nothing about a guess.
     *
     * @param authorization {@code null} if the header is absent
     */
    public boolean isIn(String authorization) {
        if (authorization == null || !authorization.regionMatches(true, 0, SCHEME, 0, SCHEME.length())) {
            return false;
        }
        byte[] token = authorization.substring(SCHEME.length()).strip().getBytes(US_ASCII);
        boolean isOne = false;
        for (String secret : secrets) {
            isOne |= MessageDigest.isEqual(token, secret.getBytes(US_ASCII));
        }
        return isOne;
    }

    @Override
    public String toString() {
        return "not shown";
    }
}
