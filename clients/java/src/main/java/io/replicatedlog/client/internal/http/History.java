package io.replicatedlog.client.internal.http;

import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A log, and the logs from which it was restored.
 *
 * @param forks the oldest ancestor first
 */
public record History(String logId, List<Fork> forks) {

    private static final String FORK = "[0-9]{1,18}/[A-Za-z0-9-]{1,64}";

    /** The form of the header {@code Log-Forks}. */
    private static final Pattern FORKS = Pattern.compile(FORK + "(?:," + FORK + ")*+");

    /** The restored logs that nodes have described. The ancestors of a log never change, so all clients of a process share them. */
    private static final Map<String, History> DESCRIBED = new ConcurrentHashMap<>();

    /** The log has the entries of an ancestor below an offset. */
    public record Fork(long offset, String logId) {

        private static Fork parse(String text) {
            int slash = text.indexOf('/');
            return new Fork(Long.parseLong(text.substring(0, slash)), text.substring(slash + 1));
        }

        @Override
        public String toString() {
            return offset + "/" + logId;
        }
    }

    /** A log with the ancestors that a node has named, if any. */
    public static History of(String logId) {
        History described = DESCRIBED.get(logId);
        return described == null ? new History(logId, List.of()) : described;
    }

    /** @throws IllegalArgumentException if the text is not a result of {@link #forksText} */
    public static History parse(String logId, String forks) {
        if (!FORKS.matcher(forks).matches()) {
            throw new IllegalArgumentException("Invalid forks of a log: " + forks);
        }
        return new History(logId, Stream.of(forks.split(",")).map(Fork::parse).toList());
    }

    /** Remembers the headers of an answer. Only a node's word counts, because the ids of events depend on it. */
    static void learn(String logId, String forks) {
        if (!logId.isEmpty()
                && !DESCRIBED.containsKey(logId)
                && FORKS.matcher(forks).matches()) {
            DESCRIBED.put(logId, parse(logId, forks));
        }
    }

    /** The log in which an entry was first appended. */
    public String originOf(long offset) {
        return forks.stream()
                .filter(fork -> offset < fork.offset())
                .map(Fork::logId)
                .findFirst()
                .orElse(logId);
    }

    /** Returns whether this is that log, or descends from it. */
    public boolean continues(String other) {
        return all().anyMatch(fork -> fork.logId().equals(other));
    }

    /** The offset below which two logs have the same entries; empty for unrelated logs. */
    public OptionalLong sharedWith(History other) {
        return all().flatMapToLong(own -> other.all()
                        .filter(theirs -> theirs.logId().equals(own.logId()))
                        .mapToLong(theirs -> Math.min(own.offset(), theirs.offset())))
                .max();
    }

    /** The header {@code Log-Place} of a client that has read this log below an offset. */
    public String place(long end) {
        return (forks.isEmpty() ? "" : forksText() + ",") + new Fork(Math.max(0, end), logId);
    }

    public String forksText() {
        return forks.stream().map(Fork::toString).collect(Collectors.joining(","));
    }

    private Stream<Fork> all() {
        return Stream.concat(forks.stream(), Stream.of(new Fork(Long.MAX_VALUE, logId)));
    }
}
