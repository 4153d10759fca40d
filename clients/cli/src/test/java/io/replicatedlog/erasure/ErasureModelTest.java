package io.replicatedlog.erasure;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.replicatedlog.Seeds;
import io.replicatedlog.cli.InProcessCommand;
import io.replicatedlog.erasure.PlainLog.Message;
import io.replicatedlog.log.Entry;
import io.replicatedlog.log.Log;
import io.replicatedlog.log.disk.DirectoryDisk;
import io.replicatedlog.log.disk.Disk;
import io.replicatedlog.policy.RulesWriter;
import io.replicatedlog.reading.EntrySource;
import io.replicatedlog.reading.NewestFirst;
import io.replicatedlog.reading.ReadLevel;
import io.replicatedlog.reading.TimeRange;
import io.replicatedlog.retention.TooYoungException;
import io.replicatedlog.retention.TrimRequests;
import io.replicatedlog.runtime.RequestRefusedException.Reason;
import io.replicatedlog.syntax.StreamName;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Random days of an operator, with a real node and the real commands in this process. After each step every read agrees with a
 * {@link PlainLog}, no protected message is gone, and no file has a message that is called gone. No trim and no prune passes a
 * minimum age.
 */
@Tag("slow")
@Timeout(value = 15, unit = TimeUnit.MINUTES)
class ErasureModelTest {

    private static final int SEEDS = 12;
    private static final int STEPS = 50;

    private static final long KEEP_MS = 30_000;
    private static final long HOUR_MS = 3_600_000;

    /** Longer than the span of a part. */
    private static final long NIGHT_MS = 26 * HOUR_MS;

    private static final List<String> STREAMS = List.of(
            "audit-1", "audit-debug", "a", "au-1", "mail-1", "mail-legal", "mail-legal-1", "customer-1", "customer-2");
    private static final List<String> SELECTIONS =
            List.of("audit-1", "audit-*", "a*", "au-*", "mail-l*", "customer-1", "customer-2", "customer-*");
    private static final List<String> EVIDENCE = List.of("whole", "chosen");
    private static final Pattern TEXT = Pattern.compile("<text-[0-9]+>");

    @Test
    void shouldAgreeWithThePlainLog(@TempDir Path folder) {
        Seeds.each(SEEDS, random -> {
            try (Days days = new Days(random, Files.createTempDirectory(folder, "days"))) {
                days.run();
            }
        });
    }

    /**
     * A time in which the node was down.
     *
     * @param hours the age of its middle, by the clock of the commands
     * @param offset of the first entry after it
     */
    private record Night(long hours, long offset) {}

    private static final class Days extends LoneNode implements AutoCloseable {

        private final Random random;
        private final Path folder;
        private final ReadServer server = new ReadServer(() -> node);
        private final PlainLog model = new PlainLog();
        private final List<String> steps = new ArrayList<>();

        /** The ends of the log between the steps since the last restore. */
        private final List<Long> moments = new ArrayList<>();

        private final List<Night> nights = new ArrayList<>();

        private int names;
        private String data = "data";
        private PlainArchive archive = new PlainArchive("archive", 0);
        private String lastCopy;

        /** The log before the last restore, and its archive; {@code null} without a restore. */
        private PlainArchive predecessor;

        private PlainLog oldLog = new PlainLog();

        /** The end of the last restore. */
        private long fork;

        private long sealedEnd;

        /** The node has run for longer than any rule since it had the entries below this offset. A night does not count. */
        private long agedEnd;

        Days(Random random, Path folder) throws IOException {
            this.random = random;
            this.folder = folder;
            settings.putAll(Map.of(
                    "replicatedlog.protect", "audit-*",
                    "replicatedlog.expire", "a*=600s,audit-debug=720s,mail-*=600s,mail-legal-*=10y",
                    "replicatedlog.erase-period-ms", "100",
                    "replicatedlog.segment-bytes", "4096",
                    "replicatedlog.idempotency-ms", "" + Integer.MAX_VALUE));
            if (random.nextBoolean()) {
                settings.put("replicatedlog.keep", KEEP_MS / 1_000 + "s");
            }
        }

        @Override
        protected Disk disk() throws IOException {
            return new DirectoryDisk(folder.resolve(data));
        }

        void run() throws IOException {
            start();
            succeed("audit init @whole --key @whole.key");
            succeed("audit init @chosen --key @chosen.key --streams audit-*,customer-1");
            appendSome();
            try {
                for (int step = 0; step < STEPS; step++) {
                    moments.add(log().end());
                    step();
                    time.advance(3_000);
                    checkReads();
                    assertThat(textsIn(data)).as("the node's files").doesNotContainAnyElementsOf(gone());
                }
                copy();
                seal();
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError("after " + steps + ": " + e.getMessage(), e);
            }
        }

        private void step() throws IOException {
            switch (random.nextInt(26)) {
                case 0, 1, 2, 3 -> setAside();
                case 4, 5, 6 -> eraseStreams(any(SELECTIONS));
                case 7 -> eraseEntry();
                case 8 -> expire();
                case 9, 10 -> trim();
                case 11 -> backUp();
                case 12, 13 -> copy();
                case 14 -> restore();
                case 15 -> goBack();
                case 16 -> seal();
                case 17 -> restart();
                case 18 -> prune();
                case 19 -> goBackToNow();
                default -> appendSome();
            }
        }

        private void appendSome() {
            steps.add("append");
            appendTo(Stream.generate(() -> any(STREAMS))
                    .limit(1 + random.nextInt(3))
                    .toList());
        }

        private void appendTo(List<String> streams) {
            long first = log().end();
            List<String> texts = new ArrayList<>();
            for (String stream : streams) {
                texts.add("<text-" + ++names + ">");
                model.messages.add(new Message(first + texts.size() - 1, stream, "<text-" + names + ">", null));
            }
            append("key-" + first, streams, texts, Map.of());
        }

        /** A consumer may have read the entry before its erasure. */
        private void setAside() {
            List<Message> read = model.where(message -> message.offset >= log().start());
            if (!read.isEmpty()) {
                Message entry = any(read);
                steps.add("set aside " + entry.offset);
                long offset = log().end();
                String text = "<text-" + ++names + ">";
                String stream = entry.original == null ? "failed:mailer" : "failed:cleaner";
                append(stream, recordOf(entry, text));
                model.messages.add(new Message(offset, stream, text, entry));
                model.erase(none -> false, offset);
            }
        }

        /** The record of a record has that record as its message. */
        private static String recordOf(Message entry, String text) {
            String message = entry.original == null ? text : recordOf(entry.original, text);
            return "{\"stream\":\"%s\",\"offset\":%d,\"message\":\"%s\"}"
                    .formatted(
                            entry.stream,
                            entry.offset,
                            message.replace("\\", "\\\\").replace("\"", "\\\""));
        }

        private void eraseStreams(String streams) {
            boolean mayBeTrimmed = random.nextBoolean();
            steps.add("erase " + streams + (mayBeTrimmed ? " --trimmed" : ""));
            Predicate<Message> isSelected = message -> message.stream.matches(streams.replace("*", ".*"));
            Runnable erase = () -> finish(node.erasures()
                    .ofStreams(streams, Optional.empty(), mayBeTrimmed)
                    .append(CAUSE));
            if (streams.startsWith("audit-") || "a*".equals(streams)) {
                assertChangesNothing(Reason.CANNOT_ERASE, erase);
            } else if (mayBeTrimmed && log().end() > 0
                    || model.where(this::isShown).stream().anyMatch(message -> message.isOrCopies(isSelected))) {
                eraseInBothLogs(isSelected, erase);
            } else {
                assertChangesNothing(Reason.NOTHING_TO_ERASE, erase);
                List<Message> left = oldLog.where(isSelected.and(message -> !message.isErased()));
                if (!left.isEmpty()) { // one message makes a stream of the old archive erasable
                    steps.add("append, and erase again");
                    appendTo(List.of(left.get(0).stream));
                    eraseInBothLogs(isSelected, erase);
                }
            }
        }

        private void eraseInBothLogs(Predicate<Message> isSelected, Runnable erase) {
            model.erase(isSelected, log().end());
            oldLog.erase(isSelected, fork);
            erase.run();
            checkReads();
        }

        private void eraseEntry() {
            Message entry = any(model.messages);
            steps.add("erase --trimmed --offset " + entry.offset);
            Runnable erase = () -> finish(
                    node.erasures().ofEntry(entry.offset, true, any -> {}).append(CAUSE));
            if (entry.isErased() && entry.offset >= log().start()) {
                assertChangesNothing(Reason.NOTHING_TO_ERASE, erase);
            } else if (entry.isProtected() || entry.offset < log().start()) {
                assertChangesNothing(Reason.CANNOT_ERASE, erase);
            } else {
                model.erase(entry::equals, log().end());
                oldLog.erase(message -> message.offset == entry.offset && entry.offset < fork, fork);
                erase.run();
            }
        }

        private void assertChangesNothing(Reason reason, Runnable request) {
            long end = log().end();
            assertRefused(reason, request::run);
            assertThat(log().end()).isEqualTo(end);
        }

        /** All other steps together take less time than any rule. */
        private void expire() {
            steps.add("expire");
            model.erase(Message::expires, log().end());
            oldLog.expireInSuccessor(fork);
            agedEnd = log().end();
            time.advance(15 * 60_000);
        }

        private void trim() {
            seal();
            long start = log().start() + random.nextLong(log().end() - log().start());
            steps.add("trim " + start);
            boolean keeps = settings.containsKey("replicatedlog.keep");
            long from = log().start();
            boolean isYoung = start > from && start > node.ages().olderThan(KEEP_MS);
            assertThat(isYoung ? start > agedEnd : start == from || timeOf(start - 1) <= time.wallClockMs() - KEEP_MS)
                    .as("the measured age is possible")
                    .isTrue();
            if (keeps && isYoung) {
                assertThatThrownBy(() -> node.trims().check(start)).isInstanceOf(TooYoungException.class);
                assertThat(log().start()).isEqualTo(from);
            } else {
                assertThat(finish(node.trims().carryOut(node.trims().check(start), "alice")))
                        .isEqualTo(new TrimRequests.Done(
                                start,
                                keeps && start > from ? OptionalLong.of(log().end() - 1) : OptionalLong.empty()));
            }
        }

        private long timeOf(long offset) {
            return log().read(offset, 1, 1).timestampAt(offset);
        }

        private void backUp() {
            backUp("");
        }

        private void backUp(String options) {
            steps.add("backup" + options);
            String output = succeed("backup --erase-after forever @" + archive.name + "/" + options);
            assertThat(output.contains("which the log still has"))
                    .as("a warning in: %s", output)
                    .isEqualTo(archive.start > log().start());
            model.where(message -> message.offset >= archive.end)
                    .forEach(message -> message.isArchived = !message.isErased());
            archive.end = log().end();
            archive.lastMs = timeOf(archive.end - 1);
        }

        /** A copy into the last one may fail, but must not succeed with an erased message. */
        private void copy() throws IOException {
            backUp();
            steps.add("copy");
            assertThat(succeed("read --backup @" + archive.name)).doesNotContain(gone());
            if (lastCopy != null
                    && command("copy @" + archive.name + " @" + lastCopy).status() == 0) {
                assertHasExactlyTheRest(lastCopy, archive.start, archive.end);
            }
            lastCopy = "copy-" + ++names;
            succeed("copy @" + archive.name + " @" + lastCopy);
            assertHasExactlyTheRest(lastCopy, archive.start, archive.end);
            if (predecessor != null) {
                copyPredecessor("old-" + lastCopy);
            }
        }

        /** An archive that is pruned beyond the restore has lost erasures, so the copy must fail. */
        private void copyPredecessor(String clean) throws IOException {
            InProcessCommand copy =
                    command("copy @" + predecessor.name + " @" + clean + " --erasures-of @" + archive.name);
            assertThat(copy.status()).as(copy.output()).isEqualTo(archive.start > fork ? 1 : 0);
            if (copy.status() == 0) {
                List<String> found = new ArrayList<>(textsIn(clean));
                found.removeAll(texts(oldLog.where(message -> message.isInDoubt && !message.isErased())));
                assertThat(found)
                        .as(clean)
                        .containsExactlyInAnyOrderElementsOf(texts(oldLog.where(message ->
                                message.offset >= predecessor.start && !message.isErased() && !message.isInDoubt)));
            }
        }

        /** Deletes the days before a night, from the archive or from a copy that replaces it. */
        private void prune() throws IOException {
            sleep();
            RulesWriter rules = new RulesWriter(node.rules(), node.intake());
            finish(rules.clearBefore(rules.see(), log().end())); // as the trim before a prune does
            appendSome();
            if (random.nextBoolean()) {
                archive.keptHours =
                        random.nextInt(4) == 0 ? Long.MAX_VALUE : any(nights).hours();
                backUp(" --keep " + (archive.keptHours == Long.MAX_VALUE ? "forever" : archive.keptHours + "h"));
            }
            copy();
            if (random.nextBoolean()) {
                steps.add("replace the archive");
                archive.name = lastCopy;
                model.where(Message::isErased).forEach(message -> message.isArchived = false);
            }
            lastCopy = null;
            Night night = any(nights);
            steps.add("prune before " + night.offset());
            InProcessCommand prune =
                    command("prune --trust-timestamps @" + archive.name + " --keep " + night.hours() + "h --yes");
            assertThat(prune.status()).as(prune.output()).isEqualTo(night.hours() < archive.keptHours ? 1 : 0);
            if (prune.status() == 0) {
                archive.start = Math.max(archive.start, night.offset());
            }
            assertThat(succeed("check @" + archive.name))
                    .contains("from offset " + archive.start + " to before " + archive.end);
        }

        /** Expiry counts only the time in which the node runs. */
        private void sleep() {
            steps.add("night");
            long middleMs = time.wallClockMs() + NIGHT_MS / 2;
            nights.add(new Night((System.currentTimeMillis() - middleMs) / HOUR_MS, log().end()));
            stop();
            time.setWallClock(time.wallClockMs() + NIGHT_MS);
            start();
        }

        private void assertHasExactlyTheRest(String directory, long from, long end) throws IOException {
            assertHas(directory, message -> message.offset >= from && message.offset < end && !message.isErased());
        }

        private void assertHas(String directory, Predicate<Message> isThere) throws IOException {
            assertThat(textsIn(directory))
                    .as(directory)
                    .containsExactlyInAnyOrderElementsOf(texts(model.where(isThere)));
        }

        private static List<String> texts(List<Message> messages) {
            return messages.stream().map(message -> message.text).toList();
        }

        /** The new log continues the old one, at its end or at an earlier moment. Evidence follows it. */
        private void restore() throws IOException {
            appendTo(List.of("customer-2"));
            seal();
            List<Long> ends = moments.stream()
                    .filter(end -> end > archive.start
                            && model.where(wasThere(end).and(message -> !message.isArchived))
                                    .isEmpty())
                    .toList();
            fork = ends.isEmpty() || random.nextInt(3) == 0 ? archive.end : any(ends);
            long from = archive.start + random.nextInt(2) * random.nextLong(fork - archive.start);
            steps.add("restore --from " + from + " --until " + fork);
            String undo = undoingAll();
            stop();
            data = "data-" + ++names;
            succeed("restore @" + archive.name + " @" + data + " --from " + from + " --until " + fork + undo);
            oldLog = model.restore(fork);
            assertHasExactlyTheRest(data, from, fork);
            start();
            // A message that is back differs from the leaf that has sealed it as erased.
            sealedEnd =
                    model
                            .where(message -> message.offset >= from && message.isSealedBlank && !message.isErased())
                            .stream()
                            .mapToLong(message -> message.offset)
                            .min()
                            .orElse(fork);
            EVIDENCE.forEach(
                    name -> succeed("audit seal @" + name + " --key @" + name + ".key --accept-replaced " + sealedEnd));
            noteSeal();
            predecessor = archive;
            archive = new PlainArchive("archive-" + names, from);
            lastCopy = null;
            moments.clear();
            agedEnd = 0;
            nights.replaceAll(night -> new Night(night.hours(), Math.min(night.offset(), fork)));
            actFirst();
        }

        private String undoingAll() {
            return " --undo " + node.primaryLog().logId().orElseThrow();
        }

        /** The first entry of a restored log has an offset that the old log has used, too. */
        private void actFirst() throws IOException {
            switch (random.nextInt(6)) {
                case 0 -> eraseEntry();
                case 1 -> expire();
                case 2 -> trim();
                default -> eraseStreams(any(List.of("customer-2", "customer-*")));
            }
            time.advance(3_000);
            copy();
        }

        private Predicate<Message> wasThere(long until) {
            return message -> message.offset >= archive.start && message.offset < until && message.erasedAt >= until;
        }

        /** A drill beside the running log. */
        private void goBack() throws IOException {
            backUp();
            long until = any(moments);
            if (until > archive.start) {
                steps.add("restore --until " + until);
                String output =
                        succeed("restore @" + archive.name + " @drill-" + ++names + " --until " + until + undoingAll());
                assertHas("drill-" + names, wasThere(until).and(message -> message.isArchived));
                assertThat(output.contains("Not recovered"))
                        .as(output)
                        .isEqualTo(!model.where(wasThere(until).and(message -> !message.isArchived))
                                .isEmpty());
            }
        }

        /** A drill up to a time that the last backup has not reached. */
        private void goBackToNow() {
            backUp();
            time.advance(1_000);
            appendSome();
            Instant until = Instant.ofEpochMilli(time.wallClockMs() + 1);
            steps.add("restore --until " + until);
            assertThat(succeed("restore @" + archive.name + " @drill-" + ++names + " --until " + until))
                    .contains(
                            "reaches only " + Instant.ofEpochMilli(archive.lastMs),
                            "back up the log first",
                            "to before " + archive.end);
        }

        /** No honest step may look like a change to an auditor. */
        private void seal() {
            backUp();
            steps.add("seal");
            for (String name : EVIDENCE) {
                succeed("audit seal @" + name + " --key @" + name + ".key");
                InProcessCommand verify = command(
                        "audit verify --keep 0s @" + name + (random.nextBoolean() ? "" : " --backup @" + archive.name));
                assertThat(verify.status())
                        .as(verify.output())
                        .isEqualTo(verify.output().contains("no sealed entry is left") ? 3 : 0);
            }
            noteSeal();
        }

        private void noteSeal() {
            model.where(message -> message.offset >= sealedEnd)
                    .forEach(message -> message.isSealedBlank = message.isErased());
            sealedEnd = log().end();
        }

        /** The key of an erased append is still bound to its streams. */
        private void restart() {
            steps.add("restart");
            stop();
            start();
            long end = log().end();
            for (Entry entry : entries(node.wholeLog(ReadLevel.COMMITTED), log().start())) {
                if (entry.kind() == Entry.Kind.ERASED
                        && entry.group() == 0
                        && !entry.stream().startsWith("failed:")) {
                    String key = "key-" + entry.offset();
                    assertRefused(Reason.KEY_REUSED, () -> retry(key, entry.offset(), "another", "m"));
                    assertRefused(
                            Reason.KEY_REUSED, () -> append(key, List.of(entry.stream()), List.of("m"), Map.of()));
                    assertThat(retry(key, entry.offset(), entry.stream(), "m")).isEqualTo(entry.offset());
                }
            }
            assertThat(log().end()).isEqualTo(end);
        }

        private boolean isShown(Message message) {
            return message.offset >= log().start() && !message.isErased();
        }

        private void checkReads() {
            assertThat(entries(node.wholeLog(ReadLevel.LOCAL), log().start()))
                    .filteredOn(entry -> entry.kind() == Entry.Kind.MESSAGE && !StreamName.TRIMS.equals(entry.stream()))
                    .extracting(Entry::offset)
                    .as("the messages of the log")
                    .isEqualTo(model.where(this::isShown).stream()
                            .map(message -> message.offset)
                            .toList());
            checkNewestFirst(node.wholeLog(ReadLevel.COMMITTED));
            checkNewestFirst(node.streams().withPrefix("a"));
            for (String stream : STREAMS) {
                List<Message> kept =
                        model.where(message -> message.stream.equals(stream) && message.offset >= log().start());
                EntrySource source = node.streams().named(stream);
                assertThat(entries(source, log().start()))
                        .extracting(Entry::message)
                        .isEqualTo(kept.stream()
                                .filter(this::isShown)
                                .map(message -> message.text)
                                .toList());
                checkNewestFirst(random.nextBoolean() ? source : source.withErased());
                assertThat(entries(source.withErased(), log().start())).hasSameSizeAs(kept);
                assertThat(source.lacksErased(log().start()))
                        .as(stream)
                        .isEqualTo(kept.stream().anyMatch(Message::isErased));
            }
        }

        /** Small pages, from any offset. */
        private void checkNewestFirst(EntrySource source) {
            long highest = random.nextBoolean() ? Long.MAX_VALUE : random.nextLong(log().end());
            List<Entry> found = new ArrayList<>();
            NewestFirst page = null;
            while (page == null || page.hasMore()) {
                long from = page == null ? highest : page.before() - 1;
                page = node.logReads().readNewest(source, from, 1 + random.nextInt(5), TimeRange.ALL);
                page.entries().forEach(entry -> found.add(0, entry));
            }
            assertThat(found)
                    .isEqualTo(entries(source, log().start()).stream()
                            .filter(entry -> entry.offset() <= highest)
                            .toList());
            assertThat(log().start() > 0 || !page.isTrimmed()).isTrue();
        }

        private static List<Entry> entries(EntrySource source, long from) {
            List<Entry> all = new ArrayList<>();
            for (long next = from; next < source.end(); ) {
                EntrySource.Page page = source.page(next, 1_000, Long.MAX_VALUE);
                all.addAll(page.entries());
                next = page.next();
            }
            return all;
        }

        private List<String> gone() {
            return Stream.concat(
                            Stream.of("<none>"),
                            model.where(Message::isErased).stream().map(message -> message.text))
                    .toList();
        }

        private List<String> textsIn(String directory) throws IOException {
            StringBuilder all = new StringBuilder();
            try (Stream<Path> files = Files.walk(folder.resolve(directory))) {
                for (Path file : files.filter(Files::isRegularFile).toList()) {
                    all.append(Files.readString(file, ISO_8859_1));
                }
            }
            return TEXT.matcher(all)
                    .results()
                    .map(MatchResult::group)
                    .distinct()
                    .toList();
        }

        private Log log() {
            return node.storage().log();
        }

        private <T> T any(List<T> choices) {
            return choices.get(random.nextInt(choices.size()));
        }

        private InProcessCommand command(String line) {
            return InProcessCommand.run(
                    server.url(),
                    Stream.of(line.split(" "))
                            .map(word -> word.replace("@", folder + "/"))
                            .toArray(String[]::new));
        }

        private String succeed(String line) {
            InProcessCommand result = command(line);
            assertThat(result.status()).as("%s: %s", line, result.output()).isZero();
            return result.output();
        }

        private void stop() {
            node.stop();
            assertThatNoException().isThrownBy(node.storage()::close);
        }

        @Override
        public void close() {
            server.close();
            stop();
        }
    }
}
