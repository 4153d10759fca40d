package io.replicatedlog.consumers;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.log.Entry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;

/** A line of {@code clients/positions.txt}. */
public record PositionsFile(String verdict, String message) {

    public static final long OFFSET = 9;

    public static Stream<PositionsFile> lines() throws IOException {
        return Files.readAllLines(Path.of("clients/positions.txt")).stream()
                .filter(line -> !line.isEmpty() && !line.startsWith("#"))
                .map(line -> line.split(" ", 2))
                .map(parts -> new PositionsFile(parts[0], parts[1]));
    }

    public void assertInvalid(String reason) {
        assertThat(verdict).as(reason).startsWith("invalid:");
        assertThat(reason).contains(verdict.replace("invalid:", ""));
    }

    /** @param lists aside, closed and retryOnly */
    public void assertValid(boolean isDeleted, List<Collection<Long>> lists) {
        String offsets = lists.stream()
                .map(list -> list.stream().map(String::valueOf).collect(joining(",")))
                .collect(joining("/"));
        assertThat(isDeleted ? "deleted" : "valid:" + offsets)
                .isEqualTo("valid".equals(verdict) ? "valid://" : verdict);
    }

    /** Checks the verdict of the server. */
    public void assertOfServer() {
        ConsumerPosition position = ConsumerPosition.of(new Entry(OFFSET, 0, 0, "", message));
        position.fault()
                .ifPresentOrElse(
                        fault -> assertInvalid(fault.sentence()),
                        () -> assertValid(
                                position.isDeleted(),
                                List.of(position.aside(), position.closed(), position.retryOnly())));
    }
}
