package io.replicatedlog.streams;

/** A stream, and the offsets of its first and last entry. */
public record StreamSummary(String name, long first, long last) {}
