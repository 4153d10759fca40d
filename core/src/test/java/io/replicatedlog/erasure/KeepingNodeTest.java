package io.replicatedlog.erasure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.replicatedlog.consumers.ConsumerLog;
import io.replicatedlog.consumers.ConsumersBehind;
import io.replicatedlog.log.Entry;
import io.replicatedlog.log.LogFullException;
import io.replicatedlog.log.disk.Disk;
import io.replicatedlog.log.disk.SimulatedDisk;
import io.replicatedlog.retention.TooYoungException;
import io.replicatedlog.retention.TrimRequests;
import io.replicatedlog.runtime.LogLines;
import io.replicatedlog.runtime.RequestRefusedException.Reason;
import io.replicatedlog.settings.ConfigurationException;
import io.replicatedlog.storage.LastBackup;
import io.replicatedlog.syntax.StreamName;
import java.time.Instant;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** One node with a minimum age, in virtual time: its trims, their records, and its retention. The entry at offset 0 records its settings. */
class KeepingNodeTest extends LoneNode {

    private static final String KEEP = "replicatedlog.keep";
    private static final long MINUTE_MS = 60_000;

    /** Within this time, a node starts to measure the age of a new entry. */
    private static final long SEEN_MS = 1_000;

    private static final long YEAR_MS = 366 * 24 * 60 * MINUTE_MS;

    private final SimulatedDisk disk = new SimulatedDisk(200_000);

    @Override
    protected Disk disk() {
        return disk;
    }

    private void start(String keep) {
        settings.put(KEEP, keep);
        start();
    }

    private TrimRequests.Done trim(long before) {
        return finish(node.trims().carryOut(node.trims().check(before), "alice"));
    }

    private void assertAllowedOnly(long allowed, long before) {
        long end = node.storage().log().end();
        long start = node.storage().log().start();
        assertThatThrownBy(() -> trim(before))
                .hasMessageContaining(KEEP + "=" + settings.get(KEEP))
                .hasMessageContaining("from offset " + allowed + " on")
                .isInstanceOfSatisfying(
                        TooYoungException.class,
                        young -> assertThat(young.allowed()).isEqualTo(allowed));
        assertThat(node.storage().log().start()).isEqualTo(start);
        assertThat(node.storage().log().end()).isEqualTo(end);
    }

    @Test
    void shouldTrimOnlyOldEntriesAndRecordEachTrim() {
        start("60s");
        append("order-1", "old");
        append("order-1", "old, too");
        time.advance(MINUTE_MS + SEEN_MS);
        append("order-2", "young");

        assertAllowedOnly(3, 4);
        assertThat(trim(3)).as("after a copy of the rules").isEqualTo(new TrimRequests.Done(3, OptionalLong.of(5)));
        assertThat(trim(3)).isEqualTo(new TrimRequests.Done(3, OptionalLong.empty()));

        start();
        assertThat(entries(node.streams().named(StreamName.TRIMS)))
                .extracting(Entry::message, Entry::writer)
                .containsExactly(tuple("{\"from\":0,\"before\":3}", "alice"));
        assertAllowedOnly(3, 4);
    }

    @Test
    void shouldNeverTrimALogThatKeepsForEver() {
        start("forever");
        append("order-1", "old");
        time.setWallClock(time.wallClockMs() + 100 * YEAR_MS);
        start();

        assertAllowedOnly(0, 1);
    }

    @Test
    void shouldNameATrimInTheLogFileWithoutAMinimumAge() {
        start();
        append("order-1", "young");

        try (LogLines lines = new LogLines(TrimRequests.class)) {
            assertThat(trim(1)).isEqualTo(new TrimRequests.Done(1, OptionalLong.empty()));
            assertThat(lines.all())
                    .containsExactly("Trimmed the entries from offset 0 to before 1, on a command of alice");
        }
        assertThat(node.storage().log().end()).isEqualTo(1);
    }

    @Test
    void shouldNotBelieveAClockThatJumpsAhead() {
        start("60s");
        append("order-1", "young");
        time.setWallClock(time.wallClockMs() + YEAR_MS);

        assertAllowedOnly(0, 1);
    }

    @Test
    void shouldNotBelieveAClockThatIsAheadAfterARestart() {
        settings.put("replicatedlog.retention", "120s");
        start("60s");
        append("order-1", "young");
        time.setWallClock(time.wallClockMs() + 110_000);
        start();
        time.advance(20_000);

        assertAllowedOnly(0, 1);
        assertThatThrownBy(() -> trim(1)).hasMessageFindingMatch("measured an age of 2[0-5] s");
        assertThat(node.storage().log().start()).isZero();
    }

    @Test
    void shouldKeepAYoungEntryBeforeThoseOfAClockThatWasBehind() {
        start("60s");
        append("order-1", "young");
        time.setWallClock(time.wallClockMs() - YEAR_MS);
        for (int i = 0; i < 10; i++) {
            append("order-2", "seems old " + i);
        }
        time.setWallClock(time.wallClockMs() + YEAR_MS);

        assertAllowedOnly(0, 11);
    }

    @Test
    void shouldKeepYoungEntriesBeyondTheRetainedSize() {
        settings.put("replicatedlog.retention-bytes", "4096");
        start("60s");
        for (int i = 0; i < 10; i++) {
            append("", i + "x".repeat(1_000));
        }

        time.advance(MINUTE_MS - 1_000);
        assertThat(node.storage().log().start()).isZero();
        time.advance(10_000);
        assertThat(node.storage().log().start()).isEqualTo(9); // with its key, an entry has over 2,000 bytes
    }

    @ParameterizedTest
    @CsvSource({
        "60s, replicatedlog.retention, 59s, at least 60s",
        "forever, replicatedlog.retention, 59s, no value",
        "forever, replicatedlog.retention-bytes, 5000, no value"
    })
    void shouldNotStartWithARetentionThatContradictsIt(String keep, String property, String value, String allowed) {
        settings.put(property, value);

        assertThatThrownBy(() -> start(keep))
                .isInstanceOf(ConfigurationException.class)
                .hasMessage("%s is \"%s\"; allowed: %s, because of %s=%s", property, value, allowed, KEEP, keep);
    }

    @ParameterizedTest
    @CsvSource({
        "replicatedlog.retention, 60s, 2",
        "replicatedlog.retention-bytes, 60000, 0",
        "replicatedlog.keep, 60s, 0"
    })
    void shouldTrimByAgeOnlyWithARetentionTime(String property, String value, long start) {
        settings.put(property, value);
        start();
        append("order-1", "placed");

        time.advance(MINUTE_MS);
        assertThat(node.storage().log().start()).isZero();
        time.advance(10_000);
        assertThat(node.storage().log().start()).isEqualTo(start);
    }

    @Test
    void shouldFreeAFullDiskAndRecordThatAfterwards() {
        settings.put("replicatedlog.segment-bytes", "4096");
        start("60s");
        assertThatThrownBy(() -> {
                    for (int i = 0; i < 10_000; i++) {
                        append("", i + "x".repeat(i < 80 ? 1_000 : 0));
                        time.advance(i < 80 ? 100 : 0);
                    }
                })
                .isInstanceOf(LogFullException.class);
        time.advance(MINUTE_MS + SEEN_MS);
        long end = node.storage().log().end();

        assertThat(trim(20)).isEqualTo(new TrimRequests.Done(20, OptionalLong.of(end)));
    }

    @Test
    void shouldRecordATrimAtTheLimitOfStreamsAndEraseNoRecord() {
        settings.put("replicatedlog.max-streams", "2");
        settings.put("replicatedlog.expire", "l*=1s");
        start("60s");
        append("order-1", "old");
        time.advance(MINUTE_MS + SEEN_MS);
        append("order-1", "young");
        long recorded = trim(1).recorded().orElseThrow();

        assertRefused(Reason.CANNOT_ERASE, () -> erase(StreamName.TRIMS));
        assertRefused(Reason.CANNOT_ERASE, () -> erase("log:*"));
        assertRefused(Reason.CANNOT_ERASE, () -> node.erasures().ofEntry(recorded, false, any -> {}));
        time.advance(MINUTE_MS);
        assertThat(messages(StreamName.TRIMS)).hasSize(1);
    }

    @Test
    void shouldNameTheConsumersThatWouldLoseEntries() {
        start();
        append("order-1", "read by two");
        append("failed:shipping", "a copy");
        append("order-1", "read by one");
        append("consumer:billing", "{\"streams\":\"order-*\",\"next\":1}");
        append("consumer:shipping", "{\"streams\":\"order-*\",\"next\":3,\"failed\":1}");
        append("consumer:mail", "{\"streams\":\"mail-1\",\"next\":0}");

        assertThat(behind(1).names()).isEmpty();
        assertThat(behind(2).names()).containsExactly("shipping");
        assertThat(behind(6).names()).containsExactly("billing", "shipping");
        assertThat(behind(6).isComplete()).isTrue();
    }

    private ConsumersBehind behind(long offset) {
        return ConsumersBehind.of(offset, new ConsumerLog(node.shown(), node.streams()), time);
    }

    @Test
    void shouldRememberOnlyABackupOfItsOwnLog() {
        start();
        LastBackup backup = new LastBackup(node.primaryLog().logId().orElseThrow(), 17, 1);
        node.storage().backedUp(backup);
        start();
        assertThat(node.storage().lastBackup()).contains(backup);

        node.storage().backedUp(new LastBackup(new UUID(1, 1), 17, 1));
        assertThat(node.storage().lastBackup()).isEmpty();
    }

    /** The entry is 8 minutes old by measurement, and ten years by the clock. Without its task, expiry is not first. */
    @ParameterizedTest
    @CsvSource({
        "audit-*=420s, audit-*, true",
        "audit-*=420s, audit-1, true",
        "audit-*=420s, a*, true",
        "audit-*=540s, audit-*, false",
        "audit-*=7y, audit-*, false",
        "a*=420s, audit-*, false",
        "audit-1=420s, audit-*, false",
        "'audit-*=60s,audit-1*=420s', audit-*, true",
        "'audit-*=540s,audit-1*=420s', audit-*, false",
        "'audit-*=420s,a*=540s', a*, true",
        "'a*=420s,audit-1=420s', a*, false",
        "'audit-*=420s,audit-1*=540s', audit-*, false",
        "'audit-*=420s,audit-2*=540s', audit-1, true"
    })
    void shouldEraseProtectedEntriesOnlyIfTheyAreOlderThanTheirOwnRule(
            String expire, String streams, boolean isErased) {
        settings.put("replicatedlog.protect", "audit-*");
        start();
        append("audit-1", "old");
        time.advance(8 * MINUTE_MS);
        time.setWallClock(time.wallClockMs() + 10 * YEAR_MS);
        append("audit-1", "young");
        node.ages().store();
        settings.put("replicatedlog.expire", expire);
        build();
        node.leadership().start();
        time.advance(5_000);
        Optional<Instant> until = Optional.of(Instant.ofEpochMilli(time.wallClockMs() - 9 * YEAR_MS));

        assertRefused(Reason.CANNOT_ERASE, () -> erase(streams));
        if (isErased) {
            finish(node.erasures().ofStreams(streams, until, false).append(CAUSE));
            assertThat(messages("audit-1")).containsExactly("young");
        } else {
            assertRefused(Reason.CANNOT_ERASE, () -> node.erasures().ofStreams(streams, until, false));
        }
    }
}
