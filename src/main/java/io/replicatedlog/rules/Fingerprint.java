package io.replicatedlog.rules;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Collection;
import java.util.zip.CRC32C;

/** A short text that shows whether two nodes have the same rules. It finds mistakes, and is no protection against a forger. */
public final class Fingerprint {

    private Fingerprint() {}

    /** The order of the items does not count. */
    public static String of(Collection<String> items) {
        CRC32C sum = new CRC32C();
        items.stream().distinct().sorted().forEach(item -> sum.update((item + '\n').getBytes(UTF_8)));
        return Long.toHexString(sum.getValue());
    }
}
