package io.replicatedlog.postgres.mirror;

import io.replicatedlog.client.AppendOptions;
import io.replicatedlog.client.FeedEvent;
import io.replicatedlog.client.FeedPage;
import io.replicatedlog.client.LogClient;
import io.replicatedlog.client.LogException;
import io.replicatedlog.client.LogStream;
import io.replicatedlog.client.RefusedException;
import io.replicatedlog.postgres.Work;
import io.replicatedlog.postgres.mirror.MirrorTable.State;
import jakarta.json.Json;
import jakarta.json.JsonBuilderFactory;
import jakarta.json.JsonNumber;
import jakarta.json.JsonObject;
import jakarta.json.JsonObjectBuilder;
import jakarta.json.JsonValue;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Shows a mirror among the consumers, with a position in the format of {@code docs/internals/positions.md}. The mirror never continues from that
 * position, so a failed report stops nothing. Thread-safe: guarded by its own monitor.
 */
final class Report {

    static final String POSITIONS = "consumer:";

    private static final String TABLE = "table";
    private static final String RIVAL = "rival";
    private static final String RIVAL_UNTIL = "rivalUntil";

    /** A database that has only moved looks like a rival too, so the conflict ends by itself. */
    private static final long CONFLICT_MS = TimeUnit.DAYS.toMillis(1);

    private static final int MAX_CAUSE_CHARACTERS = 300;
    private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** Half of the age from which the primary calls an unread entry a problem. */
    private static final long PROGRESS_NANOS = TimeUnit.SECONDS.toNanos(30);

    /** A position that has passed so many entries of any streams is reported soon. That keeps the consumer ahead of trims. */
    private static final long QUIET_ENTRIES = 10_000;

    private static final JsonBuilderFactory JSON = Json.createBuilderFactory(Map.of());

    private final LogClient log;
    private final String name;
    private final LogStream positions;
    private final Consumer<String> notes;

    /** Tells this table from an equally named one. */
    private String place = "";

    /** Set at the start and after a failure, until a report shows that the mirror has caught up. */
    private boolean isAwaited = true;

    /** Set while the last report is outdated. */
    private boolean isDue = true;

    /** The state after the last step; empty if that step has failed. */
    private Optional<State> newest = Optional.empty();

    private boolean isEnding;
    private long sentNanos = System.nanoTime() - PAUSE_NANOS;
    private long sentOffset;
    private long failingOffset = -1;
    private long attempts;

    /** The last note, which is not repeated. */
    private String named = "";

    Report(LogClient log, String name, Consumer<String> notes) {
        this.log = log;
        this.name = name;
        this.positions = log.stream(POSITIONS + name);
        this.notes = notes;
    }

    synchronized void setPlace(String present) {
        place = present;
    }

    synchronized void working(Copying.Progress progress) {
        newest = Optional.of(progress.state());
        boolean isFar = progress.state().next().offset() - sentOffset >= QUIET_ENTRIES;
        isDue |= isFar || progress.hasChanged();
        if (isEnding || System.nanoTime() - sentNanos >= (isAwaited || isFar ? PAUSE_NANOS : PROGRESS_NANOS)) {
            sendProgress();
        }
        isAwaited &= isDue || progress.hasMore();
    }

    /** Reports without delay from now on. Otherwise a stopped mirror would show copied entries as unread. */
    synchronized void ending() {
        isEnding = true;
        sendProgress();
    }

    private void sendProgress() {
        if (isDue && newest.isPresent()) {
            isDue = !send(newest.get(), position(newest.get()));
            isAwaited |= isDue;
        }
    }

    /** The log may have lost the last report. */
    synchronized void outdated() {
        isDue = true;
        isAwaited = true;
    }

    private void noteFailure() {
        outdated();
        newest = Optional.empty();
    }

    /** The error may quote the message, so it goes into the primary's memory, and not into the position. */
    synchronized void failing(State state, long offset, String error) {
        attempts = offset == failingOffset ? attempts + 1 : 1;
        failingOffset = offset;
        noteFailure();
        if (hasPaused()) {
            log.consumerRoutes()
                    .post(
                            '/' + name + "/errors",
                            JSON.createObjectBuilder()
                                    .add(Long.toString(offset), error)
                                    .build());
            send(
                    state,
                    position(state)
                            .add(
                                    "failing",
                                    JSON.createArrayBuilder()
                                            .add(JSON.createObjectBuilder()
                                                    .add("offset", offset)
                                                    .add("attempts", attempts))));
        }
    }

    synchronized void waiting(State state, String cause) {
        noteFailure();
        if (hasPaused()) {
            send(
                    state,
                    position(state).add("waiting", cause.substring(0, Math.min(cause.length(), MAX_CAUSE_CHARACTERS))));
        }
    }

    private boolean hasPaused() {
        return System.nanoTime() - sentNanos >= PAUSE_NANOS;
    }

    /** It names no owner. So a consumer of this name tries to take over at once, and the primary refuses that consumer. */
    private JsonObjectBuilder position(State state) {
        return JSON.createObjectBuilder()
                .add("streams", state.streams())
                .add("next", state.next().offset())
                .add("generation", 0)
                .add(TABLE, place)
                .add("erasures", true)
                .add("mirror", true);
    }

    /** @return false if another attempt is worth it soon */
    private boolean send(State state, JsonObjectBuilder position) {
        sentNanos = System.nanoTime();
        sentOffset = state.next().offset();
        try {
            FeedPage last = Work.answer(positions.readLast());
            if (!last.entries().stream().allMatch(Report::isReplaceable)) {
                complain("another consumer has that name; choose one with --consumer");
            } else if (last.next().logId().equals(state.next().logId())) {
                last.entries()
                        .forEach(entry -> addRival(entry.data().orElseThrow().asJsonObject(), position));
                Work.answer(
                        positions.append(position.build().toString(), new AppendOptions().expectedEnd(last.next())));
            }
            return true;
        } catch (LogException e) {
            if (!(e instanceof RefusedException refused && "end-moved".equals(refused.type()))) {
                complain(e.getMessage());
            }
            return false;
        }
    }

    /** Two mirrors under one name would hide each other's lag. */
    private void addRival(JsonObject last, JsonObjectBuilder position) {
        if (last.containsKey("deleted")) {
            return;
        }
        long nowMs = System.currentTimeMillis();
        String other = last.getString(TABLE, place);
        if (!other.equals(place)) {
            position.add(RIVAL, other).add(RIVAL_UNTIL, nowMs + CONFLICT_MS);
            say("Another mirror, " + other + ", has reported as the consumer " + name
                    + ". Unless this table has moved from there, choose a name with --consumer");
        } else if (last.get(RIVAL_UNTIL) instanceof JsonNumber until && until.longValue() > nowMs) {
            position.add(RIVAL, last.getString(RIVAL, "")).add(RIVAL_UNTIL, until);
        }
    }

    private static boolean isReplaceable(FeedEvent.Entry entry) {
        return entry.data().orElse(null) instanceof JsonObject json
                && (JsonValue.TRUE.equals(json.get("mirror")) || JsonValue.TRUE.equals(json.get("deleted")));
    }

    private void complain(String cause) {
        say("The mirror cannot show itself as the consumer " + name + ": " + cause);
    }

    private void say(String line) {
        if (!line.equals(named)) {
            named = line;
            notes.accept(line);
        }
    }
}
