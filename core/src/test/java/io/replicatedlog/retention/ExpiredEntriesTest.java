package io.replicatedlog.retention;

import static io.replicatedlog.primary.SamplePrimary.LOG_ID;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.logging.Level.WARNING;
import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.identity.Epoch;
import io.replicatedlog.identity.IdentityStore;
import io.replicatedlog.log.InMemoryLog;
import io.replicatedlog.log.Log;
import io.replicatedlog.primary.SamplePrimary;
import io.replicatedlog.runtime.LogLines;
import io.replicatedlog.storage.Note;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A log with a retention of ten days and one append a day. Clocks are right, ahead or behind. */
class ExpiredEntriesTest {

    private static final long HOUR_MS = 3_600_000;
    private static final long DAY_MS = 24 * HOUR_MS;
    private static final long DAY_0_MS = 1_000_000_000_000L;
    private static final long KEPT_MS = 10 * DAY_MS;

    private final Log log = new InMemoryLog(1_000_000);
    private final Note note = Note.inMemory();

    /** The real day of each append. */
    private final List<Integer> days = new ArrayList<>();

    /**
     * Starts a process on a day as the primary, and trims every hour.
     *
     * @param held the days of the entries in the log; each range is from another primary, whose clock was this number
     *     of days ahead
     * @param started the day
     * @param ahead how many days this node's clock is ahead
     * @param appends whether an entry is appended each day from then on
     * @param passed the number of days before the log is checked
     * @param oldest the day of the oldest entry that is kept; -1 for none
     * @param isReported whether the paused retention is logged, once
     */
    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            all clocks are right                          | 10..20            | 20 |    0 | true  |  0 | 10 | false
            ... and time passes                           | 10..20            | 20 |    0 | true  |  5 | 15 | false
            ... for long                                  | 10..20            | 20 |    0 | true  | 50 | 60 | false
            nothing is appended for a month               | 10..20            | 20 |    0 | false | 30 | -1 | false
            the new primary's clock is a year ahead       | 10..20            | 20 |  365 | true  | 10 | 10 | true
            ... for long                                  | 10..20            | 20 |  365 | true  | 50 | 60 | true
            ... five days ahead of a young log            | 15..20            | 20 |    5 | true  |  9 | 15 | true
            ... less than the tolerance ahead             | 15..20            | 20 |  0.9 | true  |  5 | 16 | false
            ... a year behind                             | 10..20            | 20 | -365 | true  | 10 | 10 | false
            ... and for long                              | 10..20            | 20 | -365 | true  | 50 | 60 | false
            it was the primary before, with this clock    | 10..19 20..20+365 | 20 |  365 | true  | 10 | 10 | true
            ... for long                                  | 10..19 20..20+365 | 20 |  365 | true  | 50 | 60 | true
            a young log takes three days for downtime     | 15..19 20..20+3   | 20 |    3 | true  |  3 | 16 | false
            an old primary's clock was a year ahead       | 10..12+365 13..23 | 23 |    0 | true  |  0 | 10 | false
            ... and what follows its entries has expired  | 10..12+365 13..23 | 23 |    0 | true  |  1 | 14 | false
            an old primary's clock was a year behind      | 20..20-365        | 20 |    0 | true  | 10 | 20 | true
            ... for long                                  | 20..20-365        | 20 |    0 | true  | 50 | 60 | true
            a backup is restored after a month            | 10..20            | 50 |    0 | true  | 10 | 10 | true
            ... and appends continue                       | 10..20            | 50 |    0 | true  | 11 | 51 | true
            ... and nothing is appended                   | 10..20            | 50 |    0 | false | 99 | 10 | true
            ... and the node starts again after an append | 10..20 49..49     | 50 |    0 | true  | 10 | 10 | true
            """)
    void shouldTrimExpiredEntries(
            String what,
            String held,
            int started,
            double ahead,
            boolean appends,
            int passed,
            int oldest,
            boolean isReported) {
        store(held);
        SamplePrimary node = new SamplePrimary(log);
        node.time.setWallClock(DAY_0_MS + started * DAY_MS + (long) (ahead * DAY_MS));
        Epoch currentEpoch = new Epoch(LOG_ID, 100);
        node.establish(currentEpoch);
        try (LogLines lines = new LogLines(ExpiredEntries.class)) {
            Retention retention = new Retention(
                    log,
                    node.primary,
                    new Retention.Limits(OptionalLong.empty(), OptionalLong.of(KEPT_MS)),
                    new MinimumAge(Optional.empty(), log, node.primary, node.time),
                    note,
                    node.time);
            retention.run();
            for (int hour = 1; hour <= 24 * passed; hour++) {
                node.time.advance(HOUR_MS);
                if (appends && hour % 24 == 0) {
                    node.append("entry", 1);
                    node.acknowledge(1, currentEpoch, log.end());
                    days.add(started + hour / 24);
                }
                retention.run();
            }

            assertThat(log.start() == log.end() ? -1 : days.get((int) log.start()))
                    .isEqualTo(oldest);
            assertThat(lines.at(WARNING)).hasSize(isReported ? 1 : 0);
        }
    }

    @Test
    void shouldKeepTheRetentionWhileTheClockIsAheadForADay() {
        SamplePrimary node = new SamplePrimary(log);
        Epoch currentEpoch = new Epoch(LOG_ID, 1);
        node.establish(currentEpoch);
        Retention retention = retention(node);
        for (int day = 1; day <= 50; day++) {
            boolean isAhead = day >= 15 && day < 18;
            node.time.setWallClock(DAY_0_MS + (day + (isAhead ? 365 : 0)) * DAY_MS);
            node.append("entry", 1);
            node.acknowledge(1, currentEpoch, log.end());
            for (int hour = 0; hour < 24; hour++) {
                retention.run();
                node.time.advance(HOUR_MS);
            }
            assertThat(log.end() - log.start()).as("entries on day " + day).isEqualTo(Math.min(day, 10));
        }
    }

    /** After the jump, the first entry seems to have expired 12 hours ago. Only a jump of up to a day is believed. */
    @ParameterizedTest
    @CsvSource({"24, false, 1", "25, false, 0", "24, true, 1", "25, true, 0"})
    void shouldNotTrimByAClockThatJumpsBeyondTheTolerance(int jumpHours, boolean isNewEpoch, long start) {
        SamplePrimary node = new SamplePrimary(log).establish(new Epoch(LOG_ID, 1));
        node.time.advance(DAY_MS);
        Retention retention = retention(node);
        commitOne(node);
        retention.run();
        node.time.advance(KEPT_MS + (12 - jumpHours) * HOUR_MS);

        node.time.setWallClock(node.time.wallClockMs() + jumpHours * HOUR_MS);
        if (isNewEpoch) {
            node.primary.stepDown("over");
            node.establish(new Epoch(LOG_ID, 2));
        }
        commitOne(node);
        retention.run();

        assertThat(log.start()).isEqualTo(start);
    }

    @Test
    void shouldKeepAYoungEntryOfAClockThatWasBehindAfterAnExpiredOne() {
        SamplePrimary node = new SamplePrimary(log).establish(new Epoch(LOG_ID, 1));
        node.time.setWallClock(DAY_0_MS);
        Retention retention = retention(node);
        commitOne(node);
        retention.run();
        node.time.advance(KEPT_MS + HOUR_MS);
        node.time.setWallClock(DAY_0_MS - 365 * DAY_MS);
        commitOne(node);
        node.time.setWallClock(DAY_0_MS + KEPT_MS + HOUR_MS);

        retention.run();

        assertThat(log.start()).isOne();
    }

    private void commitOne(SamplePrimary node) {
        node.append("entry", 1);
        node.acknowledge(1, node.primary.currentEpoch().orElseThrow(), log.end());
    }

    @Test
    void shouldKeepARecentBackupForTheRetentionTimeAfterItsRestore() {
        store("0..0");
        SamplePrimary node = new SamplePrimary(log);
        node.time.setWallClock(DAY_0_MS + 120_000);
        node.establish(new Epoch(LOG_ID, 100));
        Retention retention = new Retention(
                log,
                node.primary,
                new Retention.Limits(OptionalLong.empty(), OptionalLong.of(60_000)),
                new MinimumAge(Optional.empty(), log, node.primary, node.time),
                note,
                node.time);
        try (LogLines lines = new LogLines(ExpiredEntries.class)) {
            for (int second = 0; second <= 60; second += 5) {
                retention.run();
                assertThat(log.start()).as("start after %d s", second).isZero();
                node.time.advance(5_000);
            }
            retention.run();

            assertThat(log.start()).isEqualTo(1);
            assertThat(lines.at(WARNING)).singleElement().asString().startsWith("Old entries are kept");
        }
    }

    /** The measured time of the new primary covers the pause. */
    @Test
    void shouldTrustTheClockOfANewPrimaryAfterALongPause() {
        store("15..20");
        SamplePrimary node = new SamplePrimary(log);
        node.time.setWallClock(DAY_0_MS + 20 * DAY_MS);
        node.identity.update(identity ->
                identity.following(new Epoch(LOG_ID, 99), Optional.empty(), Optional.empty(), Optional.empty()));
        node.committed.raise(log.end());
        Retention retention = retention(node);
        retention.run();
        node.time.advance(5 * DAY_MS);
        retention.run();
        node.establish(new Epoch(LOG_ID, 100));

        for (int hour = 0; hour < 24; hour++) {
            retention.run();
            node.time.advance(HOUR_MS);
        }

        assertThat(days.get((int) log.start())).isEqualTo(16);
    }

    /** The clock is a year ahead, so only measured time counts. Each restart loses a day of it. */
    @Test
    void shouldAddUpTheMeasuredTimeOfSeveralProcesses() {
        store("10..20");
        IdentityStore identity = IdentityStore.inMemory(SamplePrimary.NODE);
        int day = 20;
        for (int process = 1; process <= 10; process++) {
            SamplePrimary node = new SamplePrimary(log, identity);
            node.time.setWallClock(DAY_0_MS + (day + 365) * DAY_MS);
            Epoch currentEpoch = new Epoch(LOG_ID, 100 + process);
            node.establish(currentEpoch);
            Retention retention = retention(node);
            retention.run();
            for (int last = day + 5; day < last; day++) {
                node.append("entry", 1);
                node.acknowledge(1, currentEpoch, log.end());
                days.add(day + 1);
                for (int hour = 0; hour < 24; hour++) {
                    retention.run();
                    node.time.advance(HOUR_MS);
                }
            }
        }

        assertThat(day - days.get((int) log.start())).isBetween(9, 12);
    }

    @Test
    void shouldRestartTheMeasurementWithAnotherLog() {
        SamplePrimary node = new SamplePrimary(log);
        node.establish(new Epoch(LOG_ID, 1));
        Retention retention = retention(node);
        appendThree(node);
        retention.run();
        node.time.advance(KEPT_MS);

        node.reset(new UUID(1, 2));
        node.primary.establish();
        appendThree(node);
        node.time.advance(HOUR_MS);
        retention.run();

        assertThat(log.start()).isZero();
        assertThat(log.end()).isEqualTo(3);
    }

    private static void appendThree(SamplePrimary node) {
        for (int i = 0; i < 3; i++) {
            node.append("entry", 1);
        }
        node.acknowledge(1, node.primary.currentEpoch().orElseThrow(), 3);
    }

    private Retention retention(SamplePrimary node) {
        return new Retention(
                log,
                node.primary,
                new Retention.Limits(OptionalLong.empty(), OptionalLong.of(KEPT_MS)),
                new MinimumAge(Optional.empty(), log, node.primary, node.time),
                note,
                node.time);
    }

    private void store(String held) {
        long epoch = 1;
        for (String range : held.split(" ")) {
            String[] parts = range.split("\\.\\.|(?=[+-])");
            long aheadMs = parts.length > 2 ? Long.parseLong(parts[2]) * DAY_MS : 0;
            for (int day = Integer.parseInt(parts[0]); day <= Integer.parseInt(parts[1]); day++) {
                log.append(epoch, DAY_0_MS + day * DAY_MS + aheadMs, new byte[0], List.of("entry".getBytes(UTF_8)));
                days.add(day);
            }
            epoch++;
        }
    }
}
