package io.replicatedlog.reading;

import io.replicatedlog.runtime.HeapBudget;
import java.util.function.Supplier;

/**
 * One response's share of the node: the heap that it keeps until its client has read it, and its turns at the processors. Without room, it
 * drops what it has read, waits, and begins again. It never shortens a page, which a client could take for the end of a stream.
 *
 * <p>Not thread-safe: the steps of a response do not overlap.
 */
public final class ReadShare {

    /** The objects of an entry beside its message. */
    private static final long ENTRY_BYTES = 200;

    /** The most that a read holds while it waits for its next slice, beside the pages that it has finished. */
    private static final long PAUSED_BYTES = 4L * LogPages.PAGE_BYTES;

    /** Enough for a page that ends with a message of 1 MiB. */
    private static final long MAX_SPARE_BYTES = 3 << 20;

    /** The wait for room before a response has begun, when the client can still be told to retry, and afterwards. */
    private static final long FIRST_PATIENCE_MS = 2_000;

    private static final long LATER_PATIENCE_MS = 20_000;

    /** Each read that waits for a turn blocks a thread. */
    static final int MAX_QUEUED_WITHOUT_ROOM = 32;

    /** The parser of a message up to this length needs no more heap than a cell of CSV. */
    static final int SHORT_MESSAGE_CHARS = 32_000;

    private final HeapBudget.Lease lease;
    private final Turns fewTurns;
    private final Runnable requireWanted;

    /** The size of what the response keeps to its end. */
    private long kept;

    /** The size of what the running attempt has finished. */
    private long read;

    /** The room for each page after the first. */
    private long spare;

    private boolean hasBegun;

    /** Ends an attempt that needs more heap. */
    private static final class NoRoom extends RuntimeException {
        private static final long serialVersionUID = 1L;

        private final long wanted;

        private NoRoom(long wanted) {
            super(null, null, false, false);
            this.wanted = wanted;
        }
    }

    /**
     * @param fewTurns for an owner that already waits for room, and for the parsing of long messages
     * @param requireWanted runs between the slices of a long read, and throws to end it
     */
    public ReadShare(HeapBudget.Lease lease, Turns fewTurns, Runnable requireWanted) {
        this.lease = lease;
        this.fewTurns = fewTurns;
        this.requireWanted = requireWanted;
    }

    /** The heap of entries in memory. A character can take two bytes. */
    public static long sizeOf(long entries, long messageBytes) {
        return entries * ENTRY_BYTES + 2 * messageBytes;
    }

    /**
     * Reads in turns. The attempt reports its size with {@link #hold}, and is repeated if that has no room.
     *
     * @throws TooManyReadersException if there is no room in time
     */
    public <T> T read(Turns turns, Supplier<T> attempt) {
        while (true) {
            read = 0;
            try {
                T result = allowed(turns).take(lease.owner(), this::mayPause, attempt);
                lease.resize(leaseFor(read));
                return result;
            } catch (NoRoom none) {
                spare = hasBegun ? spare : 0;
                lease.resize(leaseFor(0));
                await(
                        read > 2L * LogPages.PAGE_BYTES
                                ? 2 * none.wanted
                                : none.wanted); // a page that grows may need still more
            }
        }
    }

    /** An owner that waits for room will drop most of what it reads. It reads on, because only that shows which responses are small. */
    private Turns allowed(Turns usual) {
        if (!lease.isOwnerWaiting()) {
            return usual;
        }
        if (!hasBegun && fewTurns.waiting(lease.owner()) >= MAX_QUEUED_WITHOUT_ROOM) {
            throw TooManyReadersException.ofMemory();
        }
        return fewTurns;
    }

    /**
     * Runs work that parses a message, and that does not wait for the client. A parser needs several times the size of its message, which
     * no lease counts, so only a few long messages are parsed at once.
     */
    public <T> T parse(String message, Supplier<T> work) {
        return message.length() <= SHORT_MESSAGE_CHARS ? work.get() : fewTurns.take(lease.owner(), () -> false, work);
    }

    /** Notes the size of all that the running attempt has read. */
    public void hold(long bytes) {
        grow(leaseFor(bytes));
        read = bytes;
    }

    /**
     * As {@link #hold}, for a page that others may follow. The room for those is taken together with the first one. Otherwise responses
     * that have begun could fill the budget, and all wait for each other.
     */
    void holdPage(long bytes) {
        if (!hasBegun) {
            spare = bytes <= HeapBudget.FREE_BYTES ? 0 : Math.min(bytes + bytes / 8, MAX_SPARE_BYTES);
        }
        hold(bytes);
    }

    private long leaseFor(long readBytes) {
        return HeapBudget.withOverhead(kept + (hasBegun ? Math.max(readBytes, spare) : readBytes + spare));
    }

    /** Without room for a pause, the read keeps its turn. So a small one passes however long it scans. */
    private boolean mayPause() {
        requireWanted.run();
        return lease.resize(Math.max(lease.bytes(), leaseFor(read + PAUSED_BYTES)));
    }

    /** In steps, so that a page of many entries seldom needs the budget's lock. */
    private void grow(long wanted) {
        if (wanted > lease.bytes() && !lease.resize(wanted + HeapBudget.FREE_BYTES)) {
            throw new NoRoom(wanted + HeapBudget.FREE_BYTES);
        }
    }

    /**
     * Keeps more heap to the end of the response.
     *
     * @throws TooManyReadersException if there is no room in time
     */
    public void keep(long bytes) {
        await(HeapBudget.withOverhead(kept + bytes));
        kept += bytes;
    }

    /** Keeps what was read last to the end of the response. */
    void keepLast() {
        kept += read;
        read = 0;
    }

    /**
     * Notes that the response begins, and keeps what was read last.
     *
     * @param hasMore whether it will read further pages
     */
    public void begin(boolean hasMore) {
        keepLast();
        hasBegun = true;
        spare = hasMore ? spare : 0;
        lease.resize(leaseFor(0));
    }

    /** Notes that all that was read has been sent. */
    public void sent() {
        read = 0;
        lease.resize(leaseFor(0));
    }

    private void await(long wanted) {
        if (!lease.resize(wanted, hasBegun ? LATER_PATIENCE_MS : FIRST_PATIENCE_MS)) {
            throw TooManyReadersException.ofMemory();
        }
    }
}
