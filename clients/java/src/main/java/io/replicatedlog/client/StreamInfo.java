package io.replicatedlog.client;

/**
 * A stream in the {@linkplain LogClient#streams list of streams}.
 *
 * @param first the offset of the first entry that the stream still has
 * @param last the offset of its newest committed entry
 */
public record StreamInfo(String name, long first, long last) {}
