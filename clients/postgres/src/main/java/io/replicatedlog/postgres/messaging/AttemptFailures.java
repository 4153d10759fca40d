package io.replicatedlog.postgres.messaging;

import io.replicatedlog.client.consumer.HandlerUnavailableException;
import java.sql.SQLException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/** Decides whether a failure is the event's, so that it uses an attempt, where the exception alone would mislead. Thread-safe. */
final class AttemptFailures {

    private static final int MAX_CAUSES = 20;

    /** Those of Jakarta Persistence and EclipseLink, Hibernate, and Spring. The library depends on none of them. */
    private static final Set<String> VERSION_CONFLICTS =
            Set.of("OptimisticLockException", "StaleStateException", "OptimisticLockingFailureException");

    private final InboxTable table;
    private final AtomicLong begun = new AtomicLong();
    private final AtomicLong ended = new AtomicLong();

    AttemptFailures(InboxTable table) {
        this.table = table;
    }

    Attempt begin() {
        Attempt attempt = new Attempt();
        begun.incrementAndGet();
        return attempt;
    }

    /** One transaction. */
    final class Attempt {
        private final long endedBefore = ended.get();
        private final long beganNanos = System.nanoTime();

        void end() {
            ended.incrementAndGet();
        }

        /** The event cannot be the cause, so it must not become a dead letter. */
        HandlerUnavailableException beforeHandler(Exception failure) {
            if (failure instanceof HandlerUnavailableException known) {
                return known;
            }
            return statementFailures(failure)
                    .findFirst()
                    .map(table::unavailable)
                    .orElseGet(() -> new HandlerUnavailableException(
                            "the inbox cannot begin a transaction: " + failure, failure));
        }

        /** A version conflict counts once the handler runs alone, or a stale version in an event would be retried forever. */
        Exception inHandler(Exception failure) {
            boolean hadCompany = begun.get() - endedBefore > 1;
            if (hadCompany && causes(failure).anyMatch(AttemptFailures::isVersionConflict)) {
                return new HandlerUnavailableException(
                        "parallel handlers have changed the same versioned row", failure);
            }
            // Without its cause, which would make this an outage again.
            return exceededTimeout(failure)
                    .<Exception>map(setting -> new IllegalStateException(
                            "The database ended the transaction, because the handler took longer than " + setting
                                    + ". Raise that setting, or shorten the handler"))
                    .orElse(failure);
        }

        /** The server's last message can get lost, so that only a closed connection remains. */
        private Optional<String> exceededTimeout(Exception failure) {
            List<String> states = statementFailures(failure)
                    .map(one -> String.valueOf(one.getSQLState()))
                    .toList();
            if (states.contains("25P03") || states.contains("25P04")) {
                return Optional.of(
                        states.contains("25P03") ? "idle_in_transaction_session_timeout" : "transaction_timeout");
            }
            if (states.contains("08P01")
                    && statementFailures(failure)
                            .anyMatch(one -> String.valueOf(one.getMessage()).contains("idle transaction timeout"))) {
                return Optional.of("PgBouncer's idle_transaction_timeout");
            }
            boolean isClosed = states.contains("08006") || states.contains("08003");
            return isClosed && states.stream().noneMatch(state -> state.startsWith("57P"))
                    ? table.timeoutBelow(TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - beganNanos))
                    : Optional.empty();
        }
    }

    private static boolean isVersionConflict(Throwable failure) {
        return Stream.<Class<?>>iterate(failure.getClass(), Objects::nonNull, Class::getSuperclass)
                .anyMatch(type -> VERSION_CONFLICTS.contains(type.getSimpleName()));
    }

    /** A transaction manager reports the failure of a commit as a suppressed exception. */
    private static Stream<SQLException> statementFailures(Throwable failure) {
        return Stream.concat(
                        causes(failure),
                        causes(failure)
                                .flatMap(cause -> Stream.of(cause.getSuppressed()))
                                .flatMap(AttemptFailures::causes))
                .filter(SQLException.class::isInstance)
                .map(SQLException.class::cast);
    }

    private static Stream<Throwable> causes(Throwable failure) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause).limit(MAX_CAUSES);
    }
}
