package io.replicatedlog.client.consumer;

import io.replicatedlog.client.FeedEvent;
import io.replicatedlog.client.consumer.CheckpointStore.EntryMark;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The inbox's tables in memory, with the conditions of {@code InboxTable} and {@code InboxClaim}. An event's row is also its effect. */
final class SimulatedDatabase {

    static final String FORGET = "FORGET FROM ";

    /** Appended to a message for each new name of its type. The shorter messages stand for its former ids. */
    static final String RENAMED = "'";

    private static final String ANY_STREAM = "*";

    record Row(String stream, EntryMark mark, boolean isRetry) {}

    /** @param rows by the message of the event, which is unique */
    private record Commit(int claim, long serial, Optional<String> checkpoint, Map<String, Row> rows) {}

    /** Runs a blocking call, which may be slow, and may fail before or after its effect. */
    interface Calls {
        Calls RELIABLE = Supplier::get;

        <T> T run(Supplier<T> call);
    }

    final boolean hasIds;

    private final List<Commit> commits = new ArrayList<>(List.of(new Commit(0, 0, Optional.empty(), Map.of())));
    private final String name;
    private final Map<EntryMark, EntryMark> links = new HashMap<>();
    private int claims;

    SimulatedDatabase(String name, boolean hasIds) {
        this.name = name;
        this.hasIds = hasIds;
    }

    private Commit now() {
        return commits.get(commits.size() - 1);
    }

    Map<String, Row> rows() {
        return now().rows();
    }

    Optional<String> checkpoint() {
        return now().checkpoint();
    }

    void restore(int lostCommits) {
        commits.subList(Math.max(1, commits.size() - lostCommits), commits.size())
                .clear();
    }

    void forgetFrom(long offset) {
        Map<String, Row> rows = new HashMap<>(rows());
        rows.values().removeIf(row -> row.mark().offset() >= offset);
        commit(rows);
    }

    /** Runs the manual's statement for rows of any age. */
    void prune() {
        long next =
                checkpoint().map(json -> Checkpoint.parse(json).stored().next()).orElse(0L);
        Map<String, Row> rows = new HashMap<>(rows());
        rows.values().removeIf(row -> row.mark().offset() < next);
        commit(rows);
    }

    private void commit(Map<String, Row> rows) {
        commits.add(new Commit(now().claim(), now().serial(), checkpoint(), rows));
    }

    /** Returns the key of the event's row, with the precedence of {@code EventIdentity.keysOf}. */
    private Optional<String> recordedAs(String message) {
        Optional<String> former = message.endsWith(RENAMED)
                ? recordedAs(message.substring(0, message.length() - RENAMED.length()))
                : Optional.empty();
        return former.or(() -> Optional.of(message).filter(rows()::containsKey));
    }

    CheckpointStore connect(Calls calls) {
        return new CheckpointStore() {
            @Override
            public Optional<String> read() {
                return calls.run(SimulatedDatabase.this::checkpoint);
            }

            @Override
            public Optional<Claim> claim(Optional<String> expected, String checkpoint) {
                return calls.run(() -> {
                    if (!expected.equals(checkpoint())) {
                        return Optional.empty();
                    }
                    claims++;
                    commits.add(new Commit(claims, 0, Optional.of(checkpoint), rows()));
                    return Optional.of(new HeldClaim(claims, calls));
                });
            }

            @Override
            public Optional<EntryMark> lastWithoutId(long below) {
                return calls.run(() -> rows().values().stream()
                        .map(Row::mark)
                        .filter(mark -> !hasIds && mark.offset() < below)
                        .max(Comparator.comparingLong(EntryMark::offset)));
            }

            @Override
            public String name() {
                return name;
            }

            @Override
            public List<EntryMark> firstDeliveries(List<FeedEvent.Entry> entries) {
                return entries.stream()
                        .map(entry -> recordedAs(entry.message())
                                .map(key -> rows().get(key).mark())
                                .orElse(links.getOrDefault(EntryMark.of(entry), EntryMark.of(entry))))
                        .toList();
            }

            @Override
            public String statementToForget(long from) {
                return FORGET + from;
            }
        };
    }

    final class HeldClaim implements CheckpointStore.Claim {
        private final int number;
        private final Calls calls;
        private final Set<String> sinceCheckpoint = new HashSet<>();
        private final Map<String, String> lastByStream = new HashMap<>();
        private long storedSerial;
        private long sentSerial;
        private boolean isLost;

        private HeldClaim(int number, Calls calls) {
            this.number = number;
            this.calls = calls;
        }

        private boolean proves(Collection<String> keys) {
            return now().claim() == number
                    && now().serial() >= storedSerial
                    && rows().keySet().containsAll(keys);
        }

        /** Runs the handler unless the event is a duplicate. An exception rolls the transaction back. */
        void handleOnce(Delivery entry, boolean isParallel, Runnable handler) {
            String key = recordedAs(entry.message()).orElse(entry.message());
            EntryMark mark = new EntryMark(entry.offset(), entry.timestamp());
            if (!rows().containsKey(key)) {
                isLost |= !proves(Stream.of(entry.stream(), ANY_STREAM)
                        .map(lastByStream::get)
                        .filter(Objects::nonNull)
                        .toList());
                if (isLost) {
                    throw new HandlerUnavailableException("the claim is lost");
                }
                handler.run();
                Map<String, Row> rows = new HashMap<>(rows());
                rows.put(key, new Row(entry.stream(), mark, entry.generation() < 0));
                commit(rows);
                lastByStream.put(isParallel ? entry.stream() : ANY_STREAM, key);
            } else if (!rows().get(key).mark().equals(mark)) {
                links.putIfAbsent(mark, rows().get(key).mark());
            }
            sinceCheckpoint.add(key);
        }

        @Override
        public Delivery admit(Delivery entry) {
            return entry;
        }

        @Override
        public void store(String checkpoint) {
            Set<String> keys = Set.copyOf(sinceCheckpoint);
            sentSerial++;
            if (calls.run(() ->
                    proves(keys) && commits.add(new Commit(number, sentSerial, Optional.of(checkpoint), rows())))) {
                storedSerial = sentSerial;
                sinceCheckpoint.removeAll(keys);
                lastByStream.values().removeIf(keys::contains);
            } else {
                isLost = true;
            }
        }

        @Override
        public void verify() {
            Set<String> keys = Set.copyOf(sinceCheckpoint);
            if (!calls.run(() -> proves(keys))) {
                isLost = true;
            }
        }

        @Override
        public boolean isLost() {
            return isLost;
        }
    }
}
