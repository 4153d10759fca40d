package io.replicatedlog.system.promises;

import static java.util.stream.Collectors.groupingBy;
import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.backup.Restore;
import io.replicatedlog.released.RecordedData;
import io.replicatedlog.released.Release;
import io.replicatedlog.system.fixture.LibertyCluster;
import io.replicatedlog.system.fixture.LibertyNode;
import io.replicatedlog.system.fixture.LogClient;
import io.replicatedlog.system.fixture.LogClient.Answer;
import jakarta.json.JsonObject;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Data and backups of every release: a node of this release opens them and appends to them. */
@Timeout(value = 6, unit = TimeUnit.MINUTES)
class LastReleaseIT {

    /** The public fields of an entry; the stream is empty for none. */
    private record Entry(long offset, long epoch, long timestamp, String stream, String message) {

        /** @param line in the form of {@link RecordedData#line} */
        static Entry recorded(String line) {
            String[] parts = line.split(" ", 6);
            return new Entry(
                    Long.parseLong(parts[0]),
                    Long.parseLong(parts[1]),
                    Long.parseLong(parts[2]),
                    parts[4].replaceFirst("[^@]*@?", ""),
                    parts[5]);
        }

        static Entry answered(JsonObject entry) {
            return new Entry(
                    entry.getJsonNumber("offset").longValue(),
                    entry.getJsonNumber("epoch").longValue(),
                    entry.getJsonNumber("timestamp").longValue(),
                    entry.getString("stream", ""),
                    entry.getString("message"));
        }
    }

    @ParameterizedTest
    @EnumSource
    void shouldOpenAndExtendTheDataAndTheBackupOfARelease(Release release) throws IOException {
        RecordedData data = new RecordedData(release);
        List<Entry> entries =
                data.entries(RecordedData.ALONE).stream().map(Entry::recorded).toList();
        long start = entries.get(0).offset();
        try (LibertyNode updated = LibertyCluster.node("release-" + release, "updated", Map.of());
                LibertyNode restored = LibertyCluster.node("release-" + release, "restored", Map.of())) {
            updated.advertise(data.url(RecordedData.ALONE)); // the member in its identity file
            data.copy(RecordedData.ALONE, updated.data());
            Restore.run(data.continuedBackup(), restored.data());
            updated.launch();
            restored.launch();

            assertHoldsAllAndAppends(updated.awaitReady().client(), "/api/v1/entries", entries);
            assertHoldsAllAndAppends( // the backup is older than the last trim
                    restored.awaitReady().client(), "/api/v1/entries?from=" + start, entries);
            if (release.hasStreams()) {
                assertSaysThatStreamsMayHaveLostEntries(updated.client());
                assertThat(updated.data().resolve("streams"))
                        .as("the former index")
                        .doesNotExist();
                assertHoldsAndExtendsStreams(updated.client(), entries);
                assertHoldsAndExtendsStreams(restored.client(), entries);
            }
        }
    }

    private static void assertHoldsAllAndAppends(LogClient node, String path, List<Entry> entries) {
        assertThat(read(node, path)).isEqualTo(entries);
        assertThat(node.append("of the next release", 1).offset()).isEqualTo(end(entries));
    }

    /** Records of a release do not say whether their stream had earlier entries. */
    private static void assertSaysThatStreamsMayHaveLostEntries(LogClient node) {
        assertThat(node.get("/api/v1/streams/half-trimmed?from=0").status()).isEqualTo(410);
        assertThat(node.get("/api/v1/streams/order-1").json().getBoolean("trimmed"))
                .isTrue();
        assertThat(read(node, "/api/v1/streams/all-trimmed?from=0")).isEmpty();
    }

    private static void assertHoldsAndExtendsStreams(LogClient node, List<Entry> entries) {
        Map<String, List<Entry>> streams = streams(entries);
        String fromStart = "?from=" + entries.get(0).offset();

        assertThat(node.get("/api/v1/streams").json().getJsonArray("streams").getValuesAs(JsonObject.class))
                .extracting(stream -> stream.getString("name"))
                .containsExactlyInAnyOrderElementsOf(streams.keySet());
        assertThat(read(node, "/api/v1/streams/all-trimmed" + fromStart)).isEmpty();
        streams.forEach((name, recorded) -> {
            assertThat(read(node, "/api/v1/streams/" + name + fromStart)).isEqualTo(recorded);
            assertThat(appendAt(node, name, end(recorded) - 1).status())
                    .as(name)
                    .isEqualTo(412);
            assertThat(appendAt(node, name, end(recorded)).status()).as(name).isEqualTo(200);
            assertThat(read(node, "/api/v1/streams/" + name + fromStart))
                    .startsWith(recorded.toArray(Entry[]::new))
                    .hasSize(recorded.size() + 1);
        });
    }

    private static Answer appendAt(LogClient node, String stream, long expectedEnd) {
        return node.post("/api/v1/append", """
                {"entries":[{"stream":"%1$s","message":"of the next release"}],"expect":{"%1$s":%2$d}}""".formatted(stream, expectedEnd));
    }

    private static Map<String, List<Entry>> streams(List<Entry> entries) {
        return entries.stream().filter(entry -> !entry.stream().isEmpty()).collect(groupingBy(Entry::stream));
    }

    private static long end(List<Entry> entries) {
        return entries.get(entries.size() - 1).offset() + 1;
    }

    private static List<Entry> read(LogClient node, String path) {
        Answer page = node.get(path);
        assertThat(page.status()).as("%s: %s", path, page.body()).isEqualTo(200);
        return page.json().getJsonArray("entries").getValuesAs(JsonObject.class).stream()
                .map(Entry::answered)
                .toList();
    }
}
