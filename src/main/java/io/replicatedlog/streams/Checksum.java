package io.replicatedlog.streams;

import java.util.zip.CRC32C;

/** The checksum of the files of the stream index: CRC-32C. */
final class Checksum {

    private Checksum() {}

    static int of(byte[] bytes, int from, int length) {
        CRC32C crc = new CRC32C();
        crc.update(bytes, from, length);
        return (int) crc.getValue();
    }
}
