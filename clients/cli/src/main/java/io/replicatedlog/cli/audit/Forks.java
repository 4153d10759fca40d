package io.replicatedlog.cli.audit;

import static java.util.stream.Collectors.joining;

import io.replicatedlog.client.internal.http.History;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The restored logs that seals have followed, with the ancestors that their nodes have named. The checkpoint has them, so that nobody
 * can hide a restore afterwards.
 *
 * @param logs in the order in which they were met
 */
public record Forks(List<History> logs) {

    static final Forks NONE = new Forks(List.of());

    private static final String VERSION = "forks/v1";
    private static final Pattern SIGNED_LINE = Pattern.compile("(?m)^(forks/\\S+) (\\S+) (.*)$");

    /**
     * Reads the lines of a {@link #signedText}, and ignores others.
     *
     * @throws EvidenceException for a later version, which the next seal would drop
     */
    static Forks parseSigned(String text) {
        return new Forks(SIGNED_LINE
                .matcher(text)
                .results()
                .map(line -> {
                    if (!VERSION.equals(line.group(1))) {
                        throw new EvidenceException(
                                "The checkpoint has a line " + line.group(1) + "; use a newer release");
                    }
                    return History.parse(line.group(2), line.group(3));
                })
                .toList());
    }

    String signedText() {
        return logs.stream()
                .map(log -> VERSION + " " + log.logId() + " " + log.forksText() + "\n")
                .collect(joining());
    }

    /** The log with its recorded ancestors, if any. */
    public History of(String logId) {
        return logs.stream()
                .filter(log -> log.logId().equals(logId))
                .findFirst()
                .orElse(new History(logId, List.of()));
    }

    /** The first record of a log stays, because its ancestors never change. */
    public Forks with(History log) {
        return log.forks().isEmpty() || !of(log.logId()).forks().isEmpty()
                ? this
                : new Forks(Stream.concat(logs.stream(), Stream.of(log)).toList());
    }

    boolean hasOneAt(long offset) {
        return logs.stream().flatMap(log -> log.forks().stream()).anyMatch(fork -> fork.offset() == offset);
    }

    /** A line for each restore. Further logs only add lines at the end. */
    public List<String> lines() {
        Map<String, String> byLog = new LinkedHashMap<>();
        for (History log : logs) {
            List<History.Fork> forks = log.forks();
            for (int i = 0; i < forks.size(); i++) {
                String child = i + 1 < forks.size() ? forks.get(i + 1).logId() : log.logId();
                byLog.putIfAbsent(
                        child,
                        "fork at offset " + forks.get(i).offset() + ": log " + child + " was restored from log "
                                + forks.get(i).logId());
            }
        }
        return List.copyOf(byLog.values());
    }
}
