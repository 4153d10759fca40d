package io.replicatedlog.log.disk;

import io.replicatedlog.log.NoSpaceException;
import io.replicatedlog.log.TooManyFilesException;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.Semaphore;

/**
 * A disk in memory that guarantees only forced data. {@link #crash} decides at random about everything else: each
 * sector of each write, and each created or deleted file. Tests can make the disk fail, or limit its free space.
 *
 * <p>Writes are never ordered, except by a force. Thread-safe.
 */
public final class SimulatedDisk implements Disk {

    /** What a failing operation throws. */
    public enum Thrown {
        IO_EXCEPTION,
        RUNTIME_EXCEPTION,
        ERROR,
        /** An error that cannot even be described, as if the classes for that had failed to load. */
        ERROR_WITHOUT_MESSAGE;

        private IOException of(String message) {
            return switch (this) {
                case IO_EXCEPTION -> new IOException(message);
                case RUNTIME_EXCEPTION -> throw new IllegalStateException(message);
                case ERROR -> throw new InternalError(message);
                case ERROR_WITHOUT_MESSAGE ->
                    throw new InternalError() {
                        private static final long serialVersionUID = 1L;

                        @Override
                        public String getMessage() {
                            throw new InternalError(message);
                        }
                    };
            };
        }
    }

    private final long capacity;

    private Thrown thrown = Thrown.IO_EXCEPTION;

    /** The number of calls of any kind until a single one fails; negative for never. */
    private long untilSingleFailure = -1;

    private boolean lacksDescriptors;

    /** The files as processes see them. */
    private TreeMap<String, SimulatedFile> files = new TreeMap<>();

    /** The files that exist after any crash. */
    private TreeMap<String, SimulatedFile> forced = new TreeMap<>();

    /** The number of modifying calls until one fails; negative for never. */
    private long untilFailure = -1;

    private boolean forcesFail;
    private boolean nextWriteIsTorn;
    private boolean truncationsFail;
    private boolean replacingNeedsSpace;
    private boolean opensFail;

    /** A permit that a test takes to block forces. */
    private final Semaphore forcesMayPass = new Semaphore(1);

    private long reservedByOthers;
    private long forces;
    private long writtenBytes;
    private long readBytes;

    public SimulatedDisk() {
        this(Long.MAX_VALUE / 2);
    }

    public SimulatedDisk(long capacity) {
        this.capacity = capacity;
    }

    /**
     * Stops the machine: data that was not forced is kept or lost, sector by sector. Files that were open must no
     * longer be used.
     */
    public synchronized void crash(Random random) {
        TreeMap<String, SimulatedFile> left = new TreeMap<>();
        for (String name : union()) {
            SimulatedFile now = files.get(name);
            SimulatedFile before = forced.get(name);
            SimulatedFile content = now == before || random.nextBoolean() ? now : before;
            if (content != null) {
                left.put(name, content);
            }
        }
        left.values().forEach(content -> content.crash(random));
        files = left;
        forced = new TreeMap<>(left);
        heal();
    }

    /** Stops the process but not the machine, and ends all failures: all written data remains. */
    public synchronized void heal() {
        untilFailure = -1;
        forcesFail = false;
        nextWriteIsTorn = false;
        truncationsFail = false;
        opensFail = false;
        lacksDescriptors = false;
        untilSingleFailure = -1;
    }

    /** Chooses what all failures throw from now on. */
    public synchronized void failWith(Thrown next) {
        thrown = next;
    }

    /** Makes one call fail, after this many calls that read or modify. A force that fails drops the unwritten data. */
    public synchronized void failOnceAfter(long calls) {
        untilSingleFailure = calls;
    }

    /** Returns whether the failure of {@link #failOnceAfter} is still to come. */
    public synchronized boolean isFailurePending() {
        return untilSingleFailure >= 0;
    }

    /** Makes every call fail that would have to open a file. */
    public synchronized void exhaustDescriptors() {
        lacksDescriptors = true;
    }

    /** Makes every open fail from now on. */
    public synchronized void failOpens() {
        opensFail = true;
    }

    /** Makes every modifying call fail after this many calls. */
    public synchronized void failAfter(long calls) {
        untilFailure = calls;
    }

    /** Makes every force fail from now on. The system drops the unwritten data, and considers it written. */
    public synchronized void failForces() {
        forcesFail = true;
    }

    /** Makes the next write store half of its bytes and fail; optionally, the stored bytes cannot be truncated. */
    public synchronized void tearNextWrite(boolean truncationsFail) {
        this.nextWriteIsTorn = true;
        this.truncationsFail = truncationsFail;
    }

    /** Makes the replacement of a small file fail, too, if there is no free space. */
    public synchronized void needRoomToReplace() {
        replacingNeedsSpace = true;
    }

    /** Blocks forces until {@link #releaseForces}; other calls continue. */
    public void holdForces() {
        forcesMayPass.acquireUninterruptibly();
    }

    public void releaseForces() {
        forcesMayPass.release();
    }

    /** Returns whether a force waits for {@link #releaseForces}. */
    public boolean isForceHeld() {
        return forcesMayPass.hasQueuedThreads();
    }

    /** Occupies this much of the disk with other files. */
    public synchronized void reserve(long bytes) {
        reservedByOthers = bytes;
    }

    /** The number of forced files so far. */
    public synchronized long forces() {
        return forces;
    }

    /** The bytes of all writes so far, also of those that failed. */
    public synchronized long writtenBytes() {
        return writtenBytes;
    }

    /** The bytes that were read from open files so far. */
    public synchronized long readBytes() {
        return readBytes;
    }

    /** The content of a file as processes see it. */
    public synchronized byte[] content(String name) {
        return files.get(name).seen().clone();
    }

    /** Writes a file like another process. */
    public synchronized void put(String name, byte[] content) {
        SimulatedFile file = new SimulatedFile();
        file.write(content.clone(), 0, content.length);
        file.force();
        files.put(name, file);
        forced.put(name, file);
    }

    /** Flips a bit of a file, also for processes that have it open. */
    public synchronized void flip(String name, int bit) {
        files.get(name).flip(bit);
    }

    /** Shortens a file like another process, also for processes that have it open. */
    public synchronized void shorten(String name, int size) {
        files.get(name).truncate(size);
        files.get(name).force();
    }

    /** Deletes a file like another process. A process that has the file open keeps its content. */
    public synchronized void remove(String name) {
        files.remove(name);
        forced.remove(name);
    }

    /** Copies the files, as processes see them, to another disk. */
    public synchronized SimulatedDisk copy() {
        SimulatedDisk copy = new SimulatedDisk(capacity);
        files.forEach((name, content) -> copy.put(name, content.seen()));
        return copy;
    }

    @Override
    public synchronized List<String> list() {
        return List.copyOf(files.keySet());
    }

    @Override
    public synchronized DiskFile open(String name) throws IOException {
        takeDescriptor(name);
        if (opensFail) {
            throw thrown.of("the simulated disk opens no file");
        }
        if (!files.containsKey(name)) {
            change();
            files.put(name, new SimulatedFile());
        }
        return new OpenFile(name, files.get(name));
    }

    @Override
    public synchronized Optional<byte[]> read(String name) throws IOException {
        takeDescriptor(name);
        return Optional.ofNullable(files.get(name))
                .map(content -> content.seen().clone());
    }

    @Override
    public void replace(String name, byte[] content) throws IOException {
        passForce();
        synchronized (this) {
            takeDescriptor(name);
            writtenBytes += content.length;
            change();
            failIfForcesFail();
            if (replacingNeedsSpace && content.length > usableBytes()) {
                throw noSpace(name);
            }
            put(name, content);
            forceNames();
        }
    }

    @Override
    public void rename(String name, String to) throws IOException {
        passForce();
        synchronized (this) {
            change();
            failIfForcesFail();
            SimulatedFile content = files.remove(name);
            files.put(to, content);
            forced.remove(name); // in one step: no crash leaves both names, or none
            forced.put(to, content);
            forceNames();
        }
    }

    @Override
    public DiskFile openAs(String name, String to) throws IOException {
        synchronized (this) {
            takeDescriptor(name);
        }
        return Disk.super.openAs(name, to);
    }

    @Override
    public synchronized void delete(String name) throws IOException {
        change();
        files.remove(name);
    }

    @Override
    public void force() throws IOException {
        passForce();
        forceNames();
    }

    private synchronized void forceNames() throws IOException {
        change();
        failIfForcesFail();
        forced = new TreeMap<>(files);
    }

    private void passForce() {
        forcesMayPass.acquireUninterruptibly();
        forcesMayPass.release();
    }

    private static NoSpaceException noSpace(String name) {
        return new NoSpaceException("no space left on device: disk/" + name, null);
    }

    @Override
    public synchronized long usableBytes() {
        return Math.max(0, capacity - reservedByOthers - used());
    }

    @Override
    public String locate(String name) {
        return "disk/" + name;
    }

    @Override
    public void close() {
        // No resource to close.
    }

    private long used() {
        return files.values().stream()
                .mapToLong(content -> content.seen().length)
                .sum();
    }

    private List<String> union() {
        List<String> names = new ArrayList<>(files.keySet());
        forced.keySet().stream().filter(name -> !files.containsKey(name)).forEach(names::add);
        return names;
    }

    private void takeDescriptor(String name) throws IOException {
        if (lacksDescriptors) {
            throw new TooManyFilesException(locate(name), null);
        }
        call();
    }

    private void call() throws IOException {
        if (untilSingleFailure >= 0 && untilSingleFailure-- == 0) {
            throw thrown.of("the simulated disk fails once");
        }
    }

    private void change() throws IOException {
        call();
        if (untilFailure == 0) {
            throw thrown.of("the simulated disk fails");
        }
        untilFailure = Math.max(-1, untilFailure - 1);
    }

    private void failIfForcesFail() throws IOException {
        if (forcesFail) {
            throw thrown.of("the simulated disk fails to force");
        }
    }

    private final class OpenFile implements DiskFile {
        private final String name;
        private final SimulatedFile content;

        private OpenFile(String name, SimulatedFile content) {
            this.name = name;
            this.content = content;
        }

        @Override
        public boolean isInPlace() throws IOException {
            synchronized (SimulatedDisk.this) {
                call();
                return files.get(name) == content;
            }
        }

        @Override
        public long size() throws IOException {
            synchronized (SimulatedDisk.this) {
                call();
                return content.seen().length;
            }
        }

        @Override
        public void read(long position, ByteBuffer into) throws IOException {
            synchronized (SimulatedDisk.this) {
                call();
                if (position + into.remaining() > content.seen().length) {
                    throw new EOFException("the simulated file ends");
                }
                readBytes += into.remaining();
                into.put(content.seen(), (int) position, into.remaining());
            }
        }

        @Override
        public void write(long position, ByteBuffer from) throws IOException {
            synchronized (SimulatedDisk.this) {
                writtenBytes += from.remaining();
                change();
                int end = (int) position + from.remaining();
                long more = Math.max(0, end - content.seen().length);
                if (more > usableBytes()) {
                    throw noSpace(name);
                }
                boolean isTorn = nextWriteIsTorn;
                if (isTorn) {
                    end = (int) position + from.remaining() / 2;
                    from.limit(from.position() + from.remaining() / 2);
                    nextWriteIsTorn = false;
                }
                byte[] written = Arrays.copyOf(content.seen(), Math.max(end, content.seen().length));
                from.get(written, (int) position, from.remaining());
                content.write(written, (int) position, end);
                if (isTorn) {
                    throw thrown.of("the simulated disk fails in the middle of a write");
                }
            }
        }

        @Override
        public void truncate(long size) throws IOException {
            synchronized (SimulatedDisk.this) {
                change();
                if (truncationsFail) {
                    throw thrown.of("the simulated disk fails to truncate");
                }
                content.truncate((int) size);
            }
        }

        @Override
        public void force() throws IOException {
            passForce();
            synchronized (SimulatedDisk.this) {
                if (untilSingleFailure == 0) {
                    content.failForce();
                }
                change();
                if (forcesFail) {
                    content.failForce();
                }
                failIfForcesFail();
                content.force();
                forces++;
            }
        }

        @Override
        public void close() {
            // No resource to close.
        }
    }
}
