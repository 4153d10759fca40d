package io.replicatedlog.backup;

import java.util.OptionalLong;

/**
 * The entries of a backup that an operator asks for. An empty component sets no limit.
 *
 * @param from the offset of the first entry
 * @param until the offset of the first entry that is left out
 * @param untilMs the first entry of this time or a later one is left out, with all that follow
 */
public record Range(OptionalLong from, OptionalLong until, OptionalLong untilMs) {

    public static final Range ALL = new Range(OptionalLong.empty(), OptionalLong.empty(), OptionalLong.empty());

    public static Range from(long offset) {
        return new Range(OptionalLong.of(offset), OptionalLong.empty(), OptionalLong.empty());
    }
}
