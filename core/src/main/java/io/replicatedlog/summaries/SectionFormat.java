package io.replicatedlog.summaries;

import io.replicatedlog.log.LastEntry;
import io.replicatedlog.runtime.Varints;
import io.replicatedlog.search.Terms;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import java.util.zip.CRC32C;

/**
 * The header of a section's file, which says how to read the rest:
 *
 * <pre>
 * header
 * directory   the position of each part, and the size of the file
 * part 0      the number of entries in each block
 * part 1, …   pages. Each has the postings of 4,096 consecutive keys, in order, as their differences
 * </pre>
 *
 * A key is the highest bits of a term, and a posting is a key together with a block that has it. Numbers in parts are {@link Varints}. The
 * header and each part end with a CRC-32C.
 *
 * @param keyBits enough that a look-up finds a wrong block in at most one of six sections
 */
record SectionFormat(Origin origin, long first, long end, long trimmedTo, int blocks, int keyBits) {

    static final int HEADER_BYTES = 7 * Long.BYTES + 4 * Integer.BYTES;

    private static final int PAGE_BITS = 12;
    private static final int KEYS_PER_POSTING = 6;

    /** Receives a posting, and returns whether it wants the next one. */
    @FunctionalInterface
    interface Postings {
        boolean accept(int term, int block);
    }

    static SectionFormat of(OpenSection section, Origin origin) {
        int bits = Integer.SIZE - Integer.numberOfLeadingZeros(KEYS_PER_POSTING * section.terms());
        return new SectionFormat(
                origin,
                section.first(),
                section.end(),
                section.trimmedTo(),
                section.blocks().size(),
                Math.max(PAGE_BITS, bits));
    }

    /** For the same blocks with other terms. A reader with the former header can still read the file. */
    SectionFormat rewritten(Origin newOrigin, long newTrimmedTo) {
        return new SectionFormat(newOrigin, first, end, newTrimmedTo, blocks, keyBits);
    }

    /** @throws IOException if the header is damaged, or of another version */
    static SectionFormat decode(ByteBuffer header) throws IOException {
        ByteBuffer in = checked(header, 0);
        if (in.getInt() != Terms.VERSION) {
            throw new IOException("it is of another version");
        }
        Origin origin = new Origin(new UUID(in.getLong(), in.getLong()), new LastEntry(in.getLong(), in.getLong()));
        return new SectionFormat(origin, in.getLong(), in.getLong(), in.getLong(), in.getInt(), in.getInt());
    }

    int parts() {
        return 1 + (1 << keyBits - PAGE_BITS);
    }

    /** The position of two numbers in the file: where a part starts, and where it ends. */
    static int placeOf(int part) {
        return HEADER_BYTES + part * Integer.BYTES;
    }

    int partOf(int term) {
        return 1 + (keyOf(term) >> PAGE_BITS);
    }

    /** The term as {@link Postings} receive it: without the bits that are not stored. */
    int shortened(int term) {
        return keyOf(term) << Terms.BITS - keyBits;
    }

    private int keyOf(int term) {
        return term >> Terms.BITS - keyBits;
    }

    /** The whole file. */
    byte[] encode(List<Block> all) {
        int postings = all.stream().mapToInt(block -> block.terms().length).sum();
        ByteBuffer out = ByteBuffer.allocate(placeOf(parts() + 1) + Integer.BYTES * (parts() + blocks + postings));
        out.putInt(Terms.VERSION)
                .putLong(origin.logId().getMostSignificantBits())
                .putLong(origin.logId().getLeastSignificantBits())
                .putLong(origin.last().offset())
                .putLong(origin.last().epoch())
                .putLong(first)
                .putLong(end)
                .putLong(trimmedTo)
                .putInt(blocks)
                .putInt(keyBits);
        out.putInt(checksum(out.slice(0, out.position()), 0)).position(placeOf(parts() + 1));
        int[] done = new int[blocks];
        for (int part = 0; part < parts(); part++) {
            int start = out.position();
            if (part == 0) {
                all.forEach(block -> Varints.put(out, block.end() - block.first()));
            } else {
                putPage(out, part, all, done);
            }
            out.putInt(checksum(out.slice(start, out.position() - start), seedOf(part)));
            out.putInt(placeOf(part), start).putInt(placeOf(part + 1), out.position());
        }
        return Arrays.copyOf(out.array(), out.position());
    }

    /** @param done for each block, the number of its terms in earlier pages */
    private void putPage(ByteBuffer out, int part, List<Block> all, int[] done) {
        int[] postings = new int[blocks];
        int count = 0;
        for (int block = 0; block < blocks; block++) {
            int[] terms = all.get(block).terms();
            for (; done[block] < terms.length && partOf(terms[done[block]]) == part; done[block]++) {
                postings = count < postings.length ? postings : Arrays.copyOf(postings, 2 * count);
                postings[count++] = (keyOf(terms[done[block]]) - firstKey(part)) * blocks + block;
            }
        }
        Arrays.sort(postings, 0, count);
        for (int i = 0; i < count; i++) {
            Varints.put(out, postings[i] - (i == 0 ? 0 : postings[i - 1]));
        }
    }

    private static int firstKey(int part) {
        return part - 1 << PAGE_BITS;
    }

    /** Decodes part 0, as {@link Hits#bounds}. */
    long[] bounds(ByteBuffer part) throws IOException {
        ByteBuffer in = checked(part, seedOf(0));
        long[] bounds = new long[blocks + 1];
        bounds[0] = first;
        for (int block = 0; block < blocks; block++) {
            bounds[block + 1] = bounds[block] + Varints.get(in);
        }
        return bounds;
    }

    void readPage(ByteBuffer page, int part, Postings postings) throws IOException {
        ByteBuffer in = checked(page, seedOf(part));
        int posting = 0;
        for (boolean isWanted = true; isWanted && in.hasRemaining(); ) {
            posting += (int) Varints.get(in);
            isWanted = postings.accept(firstKey(part) + posting / blocks << Terms.BITS - keyBits, posting % blocks);
        }
    }

    /** So that a part of another place or file counts as damaged. */
    private int seedOf(int part) {
        return Arrays.hashCode(
                new long[] {origin.logId().getLeastSignificantBits(), first, end, blocks, keyBits, part});
    }

    /** The bytes before their checksum. */
    private static ByteBuffer checked(ByteBuffer bytes, int seed) throws IOException {
        int length = bytes.limit() - Integer.BYTES;
        if (length < 0 || bytes.getInt(length) != checksum(bytes.slice(0, length), seed)) {
            throw new IOException("a checksum is wrong");
        }
        return bytes.slice(0, length);
    }

    private static int checksum(ByteBuffer bytes, int seed) {
        CRC32C crc = new CRC32C();
        crc.update(ByteBuffer.allocate(Integer.BYTES).putInt(0, seed));
        crc.update(bytes);
        return (int) crc.getValue();
    }
}
