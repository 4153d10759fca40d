package io.replicatedlog.system.benchmark;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import jdk.jfr.consumer.RecordedEvent;
import jdk.jfr.consumer.RecordingFile;

/** Measures how much the threads of another Java process allocate, with the flight recorder of that process. */
final class Allocations implements AutoCloseable {

    private static final String EVENT = "jdk.ThreadAllocationStatistics";

    private final String pid;
    private final Path recording;

    /** Starts the measurement. */
    Allocations(long pid) {
        this.pid = Long.toString(pid);
        try {
            recording = Files.createTempFile("allocations", ".jfr");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        jcmd(
                this.pid,
                "JFR.start",
                "name=allocations",
                "settings=none",
                "+" + EVENT + "#enabled=true",
                "+" + EVENT + "#period=everyChunk");
    }

    /** Stops the measurement and returns the bytes. Threads that started and ended in between are not counted. */
    long stop() {
        jcmd(pid, "JFR.stop", "name=allocations", "filename=" + recording);
        Map<Long, long[]> ofThreads = new HashMap<>();
        try {
            for (RecordedEvent event : RecordingFile.readAllEvents(recording)) {
                if (event.getEventType().getName().equals(EVENT) && event.getThread("thread") != null) {
                    long allocated = event.getLong("allocated");
                    long[] bounds = ofThreads.computeIfAbsent(
                            event.getThread("thread").getId(), thread -> new long[] {allocated, allocated});
                    bounds[0] = Math.min(bounds[0], allocated);
                    bounds[1] = Math.max(bounds[1], allocated);
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return ofThreads.values().stream()
                .mapToLong(bounds -> bounds[1] - bounds[0])
                .sum();
    }

    @Override
    public void close() throws IOException {
        Files.delete(recording);
    }

    /** The bytes that a process still uses after a full collection: the total in the last line of its class histogram. */
    static long liveBytes(long pid) {
        String histogram = jcmd(Long.toString(pid), "GC.class_histogram").strip();
        return Long.parseLong(histogram.substring(histogram.lastIndexOf(' ') + 1));
    }

    private static String jcmd(String pid, String... arguments) {
        try {
            List<String> command = Stream.concat(
                            Stream.of(
                                    Path.of(System.getProperty("java.home"), "bin", "jcmd")
                                            .toString(),
                                    pid),
                            Stream.of(arguments))
                    .toList();
            Process process =
                    new ProcessBuilder(command).redirectErrorStream(true).start();
            String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            assertThat(process.waitFor()).as(output).isZero();
            return output;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError(e);
        }
    }
}
