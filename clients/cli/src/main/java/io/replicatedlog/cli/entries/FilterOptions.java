package io.replicatedlog.cli.entries;

import io.replicatedlog.cli.shell.StoredText;
import io.replicatedlog.client.Feed;
import io.replicatedlog.search.EntryFilter;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine.Option;

/** The options that select entries by their messages and writers. */
public final class FilterOptions {

    @Option(
            names = "--where",
            paramLabel = "PATH=VALUE",
            converter = StoredText.class,
            description = "Only entries whose JSON has this value, such as type=refunded or customer.id=17. If you"
                    + " repeat the option, all conditions must match.")
    List<String> where = new ArrayList<>();

    @Option(
            names = "--contains",
            paramLabel = "TEXT",
            converter = StoredText.class,
            description = "Only entries whose message contains this text, such as an address or an id."
                    + " Case-sensitive, unless you add --ignore-case.")
    List<String> contains = new ArrayList<>();

    @Option(
            names = "--by",
            paramLabel = "WRITER",
            converter = StoredText.class,
            description = "Only entries written by this service, as named in its token.")
    String by;

    @Option(
            names = {"-i", "--ignore-case"},
            description = "Make --where and --contains case-insensitive.")
    boolean ignoresCase;

    /** @throws IllegalArgumentException for a malformed condition */
    public EntryFilter filter() {
        return EntryFilter.of(where, contains, Optional.ofNullable(by), ignoresCase);
    }

    /** Lets the nodes apply the {@link #filter}, which must be valid. */
    public Feed applyTo(Feed all) {
        Feed feed = by == null ? all : all.by(by);
        for (String condition : where) {
            String[] sides = condition.split("=", 2);
            feed = feed.where(sides[0], sides[1]);
        }
        for (String text : contains) {
            feed = feed.containing(text);
        }
        return ignoresCase ? feed.ignoringCase() : feed;
    }

    /** For a search without a result. */
    public String noMatch() {
        if (where.stream().anyMatch(condition -> condition.matches("(?s)[^=]*=[=\"' ].*"))) {
            return "No entry matches; a value follows one equals sign, without quotes or a space, as in type=refunded";
        }
        boolean hasLetters = Stream.concat(
                        where.stream().map(condition -> condition.substring(condition.indexOf('='))), contains.stream())
                .flatMapToInt(String::codePoints)
                .anyMatch(Character::isLetter);
        return ignoresCase || !hasLetters
                ? "No entry matches"
                : "No entry matches; capital and small letters differ, unless you add --ignore-case";
    }
}
