package io.replicatedlog.summaries;

/** The offsets {@code [from, until)}. */
public record Span(long from, long until) {

    public boolean isEmpty() {
        return from >= until;
    }
}
