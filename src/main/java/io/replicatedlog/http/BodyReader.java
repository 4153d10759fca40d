package io.replicatedlog.http;

import io.replicatedlog.runtime.HeapBudget;
import io.replicatedlog.settings.BodyHeap;
import java.io.IOException;
import java.io.InputStream;
import java.net.SocketTimeoutException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.function.Function;
import java.util.function.IntToLongFunction;
import java.util.function.LongSupplier;
import java.util.function.ToLongFunction;

/**
 * Reads request bodies within limits: bytes and time for each body, heap for all bodies that are being read and parsed,
 * and the number of bodies that are parsed at the same time. Thread-safe; a read blocks its thread.
 */
public final class BodyReader {

    /** The time before the rate {@link #BYTES_PER_S} is required; equal to the platform's time-out for one read. */
    public static final int GRACE_S = 10;

    /**
     * The lowest accepted rate. Any network in use is faster; occupying a place costs an attacker at least this
     * bandwidth.
     */
    public static final int BYTES_PER_S = 1_000;

    /** The time limit for a complete body of any size: its first bytes occupy memory that other requests need. */
    public static final int MAX_S = 60;

    /**
     * The size of the first buffer. Most bodies fit; a larger, mostly empty buffer would dominate the allocations of an
     * append.
     */
    private static final int FIRST_BYTES = 512;

    /**
     * The size limit of later buffers, which double what has been read: the garbage collector handles larger arrays
     * badly.
     */
    private static final int MAX_BUFFER_BYTES = 1024 * 1024;

    /** The size up to which the heap for parsing is not counted. */
    private static final int SMALL_BYTES = 256 * 1024;

    /**
     * The size up to which a body needs neither a parser nor a part of the limit, so that large bodies cannot lock small
     * ones out. The limit of threads bounds their heap.
     */
    private static final int TINY_BYTES = 16 * 1024;

    /**
     * A body is copied several times before it is stored. Counting that while it arrives also limits the threads that decrypt at once: a
     * hundred of them delay heartbeats by seconds.
     */
    private static final int COPIES = 4;

    private static final int MAX_COPIES_BYTES = 5 << 20;

    private final int maxBytes;
    private final long heapBytes;
    private final HeapBudget heap;
    private final ProblemType whenFull;
    private final Semaphore parsers;
    private final int patienceMs;
    private final LongSupplier nanoTime;

    /**
     * The heap that parsing needs beside the body, in bytes.
     *
     * @param most the upper bound for any body of this length
     * @param exact the need of this body
     */
    public record Cost(IntToLongFunction most, ToLongFunction<byte[]> exact) {

        /** Parsing makes no copy. */
        public static final Cost NONE = new Cost(length -> 0, body -> 0);

        static final Cost OF_JSON =
                new Cost(length -> BodyHeap.toParse(length, length, length, true), JsonBody::heapBytes);
    }

    /**
     * @param maxBytes of one body
     * @param heap for all bodies that are being read and parsed
     * @param whenFull the type of a rejection for lack of heap
     * @param parsers how many bodies are parsed at the same time
     * @param patienceMs how long a body waits for heap to be parsed; other bodies release theirs soon
     */
    public BodyReader(
            int maxBytes, HeapBudget heap, ProblemType whenFull, int parsers, int patienceMs, LongSupplier nanoTime) {
        this.maxBytes = maxBytes;
        this.heapBytes = Math.max(heap.bytes(), maxBytes + 1L);
        this.heap = heap;
        this.whenFull = whenFull;
        this.parsers = new Semaphore(parsers);
        this.patienceMs = patienceMs;
        this.nanoTime = nanoTime;
    }

    /**
     * Reads and parses a body of JSON or NDJSON.
     *
     * @throws BadRequestProblem if the body is too large or too slow, or needs more memory than is free for bodies
     */
    public <T> T read(InputStream body, Function<byte[], T> parse) throws IOException {
        return read(body, Cost.OF_JSON, parse);
    }

    /**
     * Reads and parses a body of any kind.
     *
     * @param cost of {@code parse}
     * @throws BadRequestProblem as for JSON
     */
    public <T> T read(InputStream body, Cost cost, Function<byte[], T> parse) throws IOException {
        return read(body, maxBytes, reserve(0), cost, parse);
    }

    int maxBytes() {
        return maxBytes;
    }

    /**
     * The heap for a body of this length, and for the thread that reads it.
     *
     * @throws BadRequestProblem if that much is not free
     */
    HeapBudget.Lease reserve(long announcedBytes) {
        HeapBudget.Lease held = heap.lease("bodies");
        long bytes = HeapBudget.withOverhead(announcedBytes);
        hold(held, bytes == 0 ? 0 : bytes + Math.min(COPIES * announcedBytes, MAX_COPIES_BYTES), 0);
        return held;
    }

    /**
     * @param limitBytes of this body
     * @param held from {@link #reserve}; this method closes it
     */
    <T> T read(InputStream body, int limitBytes, HeapBudget.Lease held, Cost cost, Function<byte[], T> parse)
            throws IOException {
        try (held) {
            return parse(readAll(body, limitBytes, held), cost, parse);
        } catch (SocketTimeoutException e) {
            throw tooSlow();
        }
    }

    /** Heap for what is made of a body, from the same limit. One thread at a time uses it. */
    public final class Lease {
        private final HeapBudget.Lease held = heap.lease("events");

        /**
         * @param bodyBytes the length of the body, which has its own part of the limit meanwhile
         * @throws BadRequestProblem if that much is not free, or never will be
         */
        public void add(long bytes, int bodyBytes) {
            if (held.bytes() + bytes + bodyBytes + Math.min(bodyBytes, MAX_BUFFER_BYTES) > heapBytes) {
                throw new BadRequestProblem(
                        ProblemType.TOO_LARGE,
                        "This body needs more heap than this node reserves for bodies; split it");
            }
            hold(held, held.bytes() + bytes, 0);
        }

        public void release() {
            held.close();
        }
    }

    private byte[] readAll(InputStream body, int limitBytes, HeapBudget.Lease held) throws IOException {
        long startNs = nanoTime.getAsLong();
        List<byte[]> full = new ArrayList<>();
        byte[] buffer = {};
        int filled = 0;
        int length = 0;
        while (true) {
            if (filled == buffer.length) {
                full.add(buffer);
                int next = Math.min(Math.max(FIRST_BYTES, length), MAX_BUFFER_BYTES);
                next = Math.min(next, limitBytes + 1 - length);
                if (length + next > Math.max(TINY_BYTES, held.bytes())) {
                    hold(held, length + next, 0);
                }
                buffer = new byte[next];
                filled = 0;
            }
            int more = body.read(buffer, filled, buffer.length - filled);
            if (more < 0) {
                held.resize(Math.min(held.bytes(), length));
                return join(full, buffer, filled, length);
            }
            filled += more;
            length += more;
            if (length > limitBytes) {
                throw new BadRequestProblem(
                        ProblemType.TOO_LARGE, "The limit of a request body is " + limitBytes + " bytes; split it");
            }
            // The server collects many kilobytes before a read returns; those have arrived too.
            requirePace((long) length + body.available(), nanoTime.getAsLong() - startNs);
        }
    }

    private void hold(HeapBudget.Lease held, long bytes, int waitMs) {
        if (!held.resize(bytes, waitMs)) {
            throw new BadRequestProblem(whenFull, "This node has no free memory for request bodies; retry later");
        }
    }

    private static byte[] join(List<byte[]> full, byte[] last, int filled, int length) {
        byte[] all = new byte[length];
        int end = 0;
        for (byte[] buffer : full) {
            System.arraycopy(buffer, 0, all, end, buffer.length);
            end += buffer.length;
        }
        System.arraycopy(last, 0, all, end, filled);
        return all;
    }

    private static void requirePace(long length, long elapsedNs) {
        long elapsedMs = elapsedNs / 1_000_000;
        long due = Math.max(0, elapsedMs - GRACE_S * 1_000) * BYTES_PER_S / 1_000;
        if (length < due || elapsedMs > MAX_S * 1_000) {
            throw tooSlow();
        }
    }

    private static BadRequestProblem tooSlow() {
        return new BadRequestProblem(
                ProblemType.TOO_SLOW,
                "The body paused for " + GRACE_S + " s, arrived at less than " + BYTES_PER_S
                        + " bytes/s, or took longer than " + MAX_S + " s; send it without pauses");
    }

    /**
     * Reserves the upper bound instead of the exact need, while half of the heap stays free. Computing the exact need
     * looks at each byte, which takes a quarter of the time of a bulk append.
     */
    private boolean holdMost(long bytes, HeapBudget.Lease held) {
        return heap.held() + bytes <= heapBytes / 2 && held.resize(bytes);
    }

    private <T> T parse(byte[] body, Cost cost, Function<byte[], T> parse) {
        if (body.length <= TINY_BYTES) {
            return parse.apply(body); // does not wait for the parsers of large bodies
        }
        try (HeapBudget.Lease held = heap.lease("parsers")) { // another owner, so that waiting bodies leave it room
            if (body.length > SMALL_BYTES && !holdMost(cost.most().applyAsLong(body.length), held)) {
                long needed = cost.exact().applyAsLong(body);
                if (needed + body.length > heapBytes) {
                    throw new BadRequestProblem(
                            ProblemType.TOO_LARGE,
                            "This body of " + body.length + " bytes needs " + needed
                                    + " bytes of heap, more than this node reserves for bodies; split it");
                }
                hold(held, needed, patienceMs);
            }
            parsers.acquireUninterruptibly(); // only now, so that a wait for heap keeps no other body from its parser
            try {
                return parse.apply(body);
            } finally {
                parsers.release();
            }
        }
    }
}
