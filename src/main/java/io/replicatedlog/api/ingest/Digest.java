package io.replicatedlog.api.ingest;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;

/** A short name for a text, which is the same on every node. */
final class Digest {

    /** 192 bits. */
    static final int CHARS = 32;

    private Digest() {}

    static String of(String text) {
        byte[] bytes = text.getBytes(UTF_8);
        return of(bytes, 0, bytes.length);
    }

    static String of(byte[] text, int from, int until) {
        try {
            MessageDigest hash = MessageDigest.getInstance("SHA-256");
            hash.update(text, from, until - from);
            return Base64.getUrlEncoder().encodeToString(hash.digest()).substring(0, CHARS);
        } catch (NoSuchAlgorithmException e) {
            throw new AssertionError("Every Java platform has SHA-256", e);
        }
    }
}
