package io.replicatedlog.system.promises;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.groupingBy;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.replicatedlog.Gate;
import io.replicatedlog.backup.Restore;
import io.replicatedlog.client.Bookmark;
import io.replicatedlog.client.Feed;
import io.replicatedlog.client.Level;
import io.replicatedlog.client.LogReplacedException;
import io.replicatedlog.released.RecordedData;
import io.replicatedlog.released.Release;
import io.replicatedlog.system.fixture.LibertyCluster;
import io.replicatedlog.system.fixture.LibertyNode;
import io.replicatedlog.system.fixture.LogClient;
import io.replicatedlog.system.fixture.LogClient.Answer;
import jakarta.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Data and backups of every release: a node of this release opens them and appends to them. */
@Timeout(value = 6, unit = TimeUnit.MINUTES)
@Gate
class LastReleaseIT {

    /** The public fields of an entry; the stream is empty for none. */
    private record Entry(
            long offset, long epoch, long timestamp, String stream, String message, String by, boolean isErased) {

        /** @param line one of {@link RecordedData#entries} */
        static Entry recorded(String line) {
            String[] parts = line.split(" ", 6);
            return new Entry(
                    Long.parseLong(parts[0]),
                    Long.parseLong(parts[1]),
                    Long.parseLong(parts[2]),
                    parts[4].replaceFirst("[^@]*@?", ""),
                    parts[5],
                    parts[3].replaceFirst(".*?(,by=|$)", ""),
                    parts[3].contains(",ERASED"));
        }

        static Entry answered(JsonObject entry) {
            return new Entry(
                    entry.getJsonNumber("offset").longValue(),
                    entry.getJsonNumber("epoch").longValue(),
                    entry.getJsonNumber("timestamp").longValue(),
                    entry.getString("stream", ""),
                    entry.getString("message"),
                    entry.getString("by", ""),
                    entry.getBoolean("erased", false));
        }
    }

    private static final String POSITIONS = "consumer:billing";
    private static final String JAVA =
            Path.of(System.getProperty("java.home"), "bin", "java").toString();

    @TempDir
    private Path auditor;

    /** The records of the second release include all that those of the first one had. */
    static Stream<Release> releasesWithoutConsumers() {
        return Stream.of(Release.BEFORE_STREAMS, Release.WITH_STREAMS)
                .filter(release -> release.hasStreams() || !Release.IS_GATE);
    }

    static Stream<Release> releasesWithConsumers() {
        return Release.WITH_CONSUMERS.andLaterOnNodes();
    }

    @ParameterizedTest
    @MethodSource("releasesWithoutConsumers")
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

    /** {@code StoredDataTest} restores the backups of these releases. */
    @ParameterizedTest
    @MethodSource("releasesWithConsumers")
    void shouldContinueTheStreamsTheConsumerAndTheEvidenceOfARelease(Release release) throws Exception {
        RecordedData data = new RecordedData(release);
        List<Entry> entries =
                data.entries(RecordedData.ALONE).stream().map(Entry::recorded).toList();
        try (LibertyNode updated = LibertyCluster.node("release-" + release, "updated", Map.of())) {
            updated.advertise(data.url(RecordedData.ALONE));
            data.copy(RecordedData.ALONE, updated.data());
            Files.setPosixFilePermissions( // Git does not keep them
                    data.copyAudit(auditor).resolve("test-only.key"), PosixFilePermissions.fromString("rw-------"));
            Path index = updated.data().resolve("stream-index/IDENTITY");
            String recordedIndex = Files.readString(index);
            LogClient node = updated.launch().awaitReady().client();

            assertHoldsAllAndAppends(node, "/api/v1/entries", entries);
            assertThat(node.get("/api/v1/streams/half-trimmed?from=0").status()).isEqualTo(410);
            assertThat(read(node, "/api/v1/streams/order-1?from=0"))
                    .isEqualTo(streams(entries).get("order-1"));
            if (release.hasPinsAndLastEntries()) {
                assertResumesAtBookmarks(updated, data.bookmarks());
            }
            assertContinuesTheConsumer(updated, data.handled(), entries);
            assertHoldsAndExtendsStreams(
                    node,
                    entries.stream()
                            .filter(entry -> !entry.stream().equals(POSITIONS))
                            .toList());
            assertContinuesTheEvidence(updated, data.handled().get(0));
            assertThat(index).as("the index is not built again").hasContent(recordedIndex);
        }
    }

    private static void assertResumesAtBookmarks(LibertyNode node, List<String> stored) {
        assertThat(stored).hasSizeGreaterThan(1);
        try (var log = io.replicatedlog.client.LogClient.of(node.url())) {
            Feed orders = log.feed("order-*");
            for (int i = 0; i < stored.size(); i++) {
                String text = stored.get(i);
                assertThat(bookmarksAfter(orders, text)).isEqualTo(stored.subList(i + 1, stored.size()));
            }
            String ofAnotherEpoch = stored.get(stored.size() - 1).replaceFirst("@\\d+$", "@0");
            assertThatThrownBy(() -> bookmarksAfter(orders, ofAnotherEpoch))
                    .hasCauseInstanceOf(LogReplacedException.class);
        }
    }

    private static List<String> bookmarksAfter(Feed feed, String bookmark) {
        return feed
                .read(Bookmark.parse(bookmark), 100, Level.LINEARIZABLE)
                .toCompletableFuture()
                .join()
                .entries()
                .stream()
                .map(entry -> entry.bookmark().text())
                .toList();
    }

    private static void assertContinuesTheConsumer(LibertyNode node, List<Long> handled, List<Entry> entries) {
        List<Long> orders = entries.stream()
                .filter(entry -> entry.stream().startsWith("order-"))
                .map(Entry::offset)
                .toList();
        List<Long> all = new CopyOnWriteArrayList<>(handled);
        assertThat(orders).hasSizeGreaterThan(handled.size());
        try (var log = io.replicatedlog.client.LogClient.of(node.url())) {
            log.consume("billing", "order-*", entry -> all.add(entry.offset()));
            await().atMost(Duration.ofMinutes(1)).until(() -> all.size() >= orders.size());
        }
        assertThat(all).isEqualTo(orders);
    }

    private void assertContinuesTheEvidence(LibertyNode node, long proven) throws Exception {
        long sealed = sealed();
        String verify = "verify evidence --verifier verifier.txt --keep 0s";

        assertThat(audit(node, "check receipt.tlog-proof message.txt --verifier verifier.txt"))
                .contains("was sealed as entry " + proven + " in stream order-1");
        assertThat(audit(node, verify)).contains("evidence: " + sealed + " entries", "entries match");
        audit(node, "seal evidence --key test-only.key");
        assertThat(sealed())
                .as("all entries but the one in the gap")
                .isEqualTo(node.client().cluster().getJsonNumber("committed").longValue() - 1);
        assertThat(audit(node, verify)).contains("evidence: " + sealed() + " entries", "entries match");
    }

    private long sealed() throws IOException {
        return Long.parseLong(
                Files.readAllLines(auditor.resolve("evidence/checkpoint")).get(1));
    }

    /** Runs a command that must succeed, and returns its output. */
    private String audit(LibertyNode node, String arguments) throws IOException, InterruptedException {
        String jar = Path.of("target/replicated-log.jar").toAbsolutePath().toString();
        ProcessBuilder command = new ProcessBuilder(JAVA, "-XX:TieredStopAtLevel=1", "-jar", jar, "audit");
        command.command().addAll(List.of(arguments.split(" ")));
        command.environment().put("REPLICATEDLOG_URL", node.url());
        Process process =
                command.directory(auditor.toFile()).redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
        return output;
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
                .filteredOn(name -> !name.equals(POSITIONS))
                .containsExactlyInAnyOrderElementsOf(streams.keySet());
        assertThat(read(node, "/api/v1/streams/all-trimmed" + fromStart)).isEmpty();
        streams.forEach((name, recorded) -> {
            List<Entry> shown =
                    recorded.stream().filter(entry -> !entry.isErased()).toList();
            assertThat(read(node, "/api/v1/streams/" + name + fromStart)).isEqualTo(shown);
            assertThat(appendAt(node, name, end(recorded) - 1).status())
                    .as(name)
                    .isEqualTo(412);
            assertThat(appendAt(node, name, end(recorded)).status()).as(name).isEqualTo(200);
            assertThat(read(node, "/api/v1/streams/" + name + fromStart))
                    .hasSize(shown.size() + 1)
                    .satisfies(all -> assertThat(all.subList(0, shown.size())).isEqualTo(shown));
        });
    }

    /** The message is one that the streams of consumers accept too. */
    private static Answer appendAt(LogClient node, String stream, long expectedEnd) {
        return node.post("/api/v1/append", """
                {"entries":[{"stream":"%1$s","data":{"deleted":true}}],"expect":{"%1$s":%2$d}}""".formatted(stream, expectedEnd));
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
