package io.replicatedlog.system.clients;

import static java.util.stream.Collectors.joining;

import io.replicatedlog.client.AppendOptions;
import io.replicatedlog.client.AtomicAppend;
import io.replicatedlog.client.Bookmark;
import io.replicatedlog.client.DecideOptions;
import io.replicatedlog.client.Feed;
import io.replicatedlog.client.FeedEvent;
import io.replicatedlog.client.FeedPage;
import io.replicatedlog.client.Level;
import io.replicatedlog.client.LogClient;
import io.replicatedlog.client.LogReplacedException;
import io.replicatedlog.client.NewestPage;
import io.replicatedlog.client.OutcomeUnknownException;
import io.replicatedlog.client.RefusedException;
import io.replicatedlog.client.StreamInfo;
import io.replicatedlog.client.UnavailableException;
import io.replicatedlog.client.consumer.ConsumerOptions;
import io.replicatedlog.client.consumer.HandlerUnavailableException;
import io.replicatedlog.client.consumer.LogConsumer;
import io.replicatedlog.client.internal.http.NoAnswer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.logging.Logger;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Makes the calls of {@code clients/scenarios.txt} with the Java client. */
record JavaDriver(LogClient log, String stream, List<String> words, Map<String, String> options) {

    private static final String OK = "ok";
    private static final int PAGE = 1_000;
    private static final Pattern LOSS =
            Pattern.compile("lost the entries from offset ([0-9]+) to before ([0-9]+)|replaced");
    private static final Logger CONSUMERS = Logger.getLogger(LogConsumer.class.getName());
    private static final AtomicReference<String> MARK = new AtomicReference<>();

    static String call(String line) {
        List<String> words = List.of(line.split(" "));
        Map<String, String> options = new HashMap<>();
        words.stream()
                .map(word -> word.split("="))
                .filter(parts -> parts.length == 2)
                .forEach(parts -> options.put(parts[0], parts[1]));
        String usualSeconds = "append-in-turn".equals(words.get(1)) ? "30" : "8";
        try (LogClient log = LogClient.builder(words.get(0).split(","))
                .timeout(Duration.ofSeconds(Long.parseLong(options.getOrDefault("timeout", usualSeconds))))
                .build()) {
            return new JavaDriver(log, words.get(2), words.subList(3, words.size()), options).run(words.get(1));
        } catch (CompletionException e) {
            return outcome(e.getCause());
        } catch (IllegalArgumentException e) {
            return "invalid";
        }
    }

    private static String outcome(Throwable failure) {
        return switch (failure) {
            case LogReplacedException replaced
            when replaced.lostFrom().isPresent() ->
                "refused log-replaced " + replaced.lostFrom().getAsLong() + "-"
                        + replaced.lostBefore().getAsLong();
            case RefusedException refused
            when "several-logs".equals(refused.type()) -> "refused several-logs " + refused.getMessage();
            case RefusedException refused -> "refused " + refused.type();
            case OutcomeUnknownException _ -> "unknown";
            case UnavailableException unavailable ->
                unavailable.getMessage().contains("This is log") ? "unavailable wrong-log" : "unavailable";
            default -> failure.toString();
        };
    }

    private String run(String name) {
        return switch (name) {
            case "append" -> append();
            case "append-all" -> {
                join(log.appendAll(new AtomicAppend().add(stream, words.get(0)).add(words.get(1), words.get(2))));
                yield OK;
            }
            case "append-each" -> appendEach(words.stream());
            case "append-in-turn" ->
                words.stream()
                        .filter(word -> !word.contains("="))
                        .map(value -> join(begin(value).exceptionally(failure -> outcome(NoAnswer.unwrap(failure)))))
                        .collect(joining(" "));
            case "append-many" ->
                appendEach(IntStream.rangeClosed(1, Integer.parseInt(words.get(0)))
                                .mapToObj(Integer::toString))
                        .replace("ok ", "");
            case "decide" -> decide();
            case "decide-all" -> decideAll(words.get(0));
            case "erase" -> join(log.erase(stream, "a test").thenApply(erased -> OK));
            case "erase-prefix" -> join(log.erasePrefix(stream, "a test").thenApply(erased -> OK));
            case "streams" ->
                join(log.streams(stream, "", PAGE)).stream()
                        .map(StreamInfo::name)
                        .collect(joining(" "));
            case "view" -> view();
            case "read" -> texts(read(new Bookmark(options.getOrDefault("log", ""), 0)));
            case "ids" ->
                read(Bookmark.START).stream()
                        .map(entry -> entry.originLogId() + ":" + entry.offset())
                        .collect(joining(" "));
            case "mark" -> {
                read(Bookmark.START).stream()
                        .filter(entry -> entry.message().equals(words.get(0)))
                        .forEach(entry -> MARK.set(entry.bookmark().text()));
                yield OK;
            }
            case "resume" -> texts(read(Bookmark.parse(MARK.get())));
            case "newest" -> newest(feed().withErased(), Integer.parseInt(words.get(0)));
            case "follow" -> follow(Integer.parseInt(words.get(0)));
            default -> withLosses(() -> consume(Integer.parseInt(words.get(0))));
        };
    }

    /** Adds each warning of a consumer about a restore to the result. */
    private static String withLosses(Supplier<String> call) {
        Queue<String> losses = new ConcurrentLinkedQueue<>();
        CONSUMERS.setFilter(line -> {
            LOSS.matcher(line.getMessage())
                    .results()
                    .forEach(loss -> losses.add(
                            loss.group(1) == null ? " replaced" : " lost " + loss.group(1) + "-" + loss.group(2)));
            return true;
        });
        try {
            return call.get() + String.join("", losses);
        } finally {
            CONSUMERS.setFilter(null);
        }
    }

    private Feed feed() {
        Feed feed = log.feed(stream);
        feed = options.containsKey("path") ? feed.where(options.get("path"), options.get("value")) : feed;
        feed = options.containsKey("contains") ? feed.containing(options.get("contains")) : feed;
        return options.containsKey("case") ? feed.ignoringCase() : feed;
    }

    private String append() {
        AppendOptions keyed =
                options.containsKey("key") ? new AppendOptions().key(options.get("key")) : new AppendOptions();
        AppendOptions late = options.containsKey("since") ? keyed.since(Long.parseLong(options.get("since"))) : keyed;
        join(log.stream(stream).append(words.get(0), options.containsKey("expect") ? late.expectedEmpty() : late));
        return OK;
    }

    private String appendEach(Stream<String> values) {
        return values
                .map(value -> begin(value)
                        .handle((result, failure) ->
                                failure == null ? result : ((RefusedException) NoAnswer.unwrap(failure)).type()))
                .toList()
                .stream()
                .map(JavaDriver::join)
                .collect(joining(" "));
    }

    private CompletionStage<String> begin(String value) {
        List<Integer> counts = new ArrayList<>();
        return switch (value) {
            case "(erase)" -> log.erase(stream, "a test").thenApply(any -> OK);
            case "(count)" ->
                log.stream(stream)
                        .decide(entries -> {
                            counts.add(entries.size());
                            return List.of();
                        })
                        .thenApply(any -> counts.get(0).toString());
            default ->
                log.stream(stream)
                        .append(
                                value.replace("!", ""),
                                value.endsWith("!") ? new AppendOptions().expectedEmpty() : new AppendOptions())
                        .thenApply(any -> OK);
        };
    }

    private String decide() {
        DecideOptions start = new DecideOptions().startAt(stream, Long.parseLong(options.getOrDefault("from", "0")));
        join(log.stream(stream)
                .decide(
                        options.containsKey("erased") ? start.acceptErased() : start,
                        entries -> List.of("saw-" + entries.size())));
        return OK;
    }

    private String decideAll(String other) {
        join(log.decide(List.of(stream, other), new DecideOptions(), all -> {
            String saw = "saw-" + (all.get(stream).size() + all.get(other).size());
            AtomicAppend first = new AtomicAppend().add(stream, saw);
            return options.containsKey("writes") ? first : first.add(other, saw);
        }));
        return OK;
    }

    /** In Java, a view reads the pages up to the end, and then follows from there. */
    private String view() {
        int count = 0;
        FeedPage page;
        Bookmark from = Bookmark.START;
        do {
            page = join(feed().read(from, PAGE, Level.LINEARIZABLE));
            count += page.entries().size();
            from = page.next();
        } while (page.hasMore());
        return count + " entries below " + from.offset();
    }

    private List<FeedEvent.Entry> read(Bookmark start) {
        List<FeedEvent.Entry> found = new ArrayList<>();
        FeedPage page = null;
        while (page == null || page.hasMore()) {
            page = join(feed().withErased().read(page == null ? start : page.next(), PAGE, Level.LINEARIZABLE));
            found.addAll(page.entries());
        }
        return found;
    }

    private static String texts(List<FeedEvent.Entry> entries) {
        return entries.stream().map(JavaDriver::textOf).collect(joining(" "));
    }

    private static String textOf(FeedEvent.Entry entry) {
        return entry.erased() ? "(erased)" : entry.message();
    }

    private String newest(Feed feed, int count) {
        List<String> found = new ArrayList<>();
        NewestPage page = null;
        while (page == null || page.hasMore() && found.size() < count) {
            int limit = Math.min(PAGE, count - found.size());
            page = join(
                    page == null
                            ? feed.readNewest(limit, Level.LINEARIZABLE)
                            : feed.readBefore(page.next(), limit, Level.LINEARIZABLE));
            page.entries().forEach(entry -> found.add(textOf(entry)));
        }
        return page.trimmed() && !options.containsKey("trimmed") ? "refused trimmed" : String.join(" ", found);
    }

    private String follow(int count) {
        List<String> found = new ArrayList<>();
        CompletableFuture<String> result = new CompletableFuture<>();
        feed().withErased().follow(Bookmark.START, event -> {
            if (event instanceof FeedEvent.Entry entry && found.add(textOf(entry)) && found.size() == count) {
                result.complete(String.join(" ", found));
            }
        });
        return result.join();
    }

    private String consume(int count) {
        List<String> seen = new ArrayList<>();
        CompletableFuture<LogConsumer> consumer = new CompletableFuture<>();
        int attempts = Integer.parseInt(options.getOrDefault("attempts", Integer.toString(Integer.MAX_VALUE)));
        ConsumerOptions limits = Optional.ofNullable(options.get("position_period"))
                .map(seconds -> new ConsumerOptions().positionPeriod(Duration.ofSeconds(Long.parseLong(seconds))))
                .orElseGet(ConsumerOptions::new)
                .attempts(attempts)
                .pauseAfter(Integer.parseInt(options.getOrDefault("pause_after", Integer.toString(Integer.MAX_VALUE))));
        consumer.complete(log.consume("c", stream, options.containsKey("start") ? limits.fromEnd() : limits, entry -> {
            String generation =
                    entry.generation() < 0 ? "@retry" : entry.generation() > 0 ? "@" + entry.generation() : "";
            String name = options.containsKey("show") ? entry.logId() + ":" + entry.offset() : entry.message();
            seen.add(name + generation + (entry.attempt() > 1 ? "/" + entry.attempt() : ""));
            if (seen.size() == count) {
                consumer.join().stop();
            }
            if ("bad".equals(entry.message())) {
                throw new IllegalArgumentException("no such product");
            }
            if ("away".equals(entry.message()) && seen.size() < 3
                    || "slow".equals(entry.message()) && seen.size() < 5) {
                throw new HandlerUnavailableException("no database");
            }
        }));
        join(consumer.join().ended());
        return String.join(" ", seen);
    }

    static <T> T join(CompletionStage<T> stage) {
        return stage.toCompletableFuture().join();
    }
}
