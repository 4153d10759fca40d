package io.replicatedlog.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.runtime.HeapBudget;
import io.replicatedlog.settings.BodyHeap;
import io.replicatedlog.settings.NodeConfig;
import io.replicatedlog.settings.NodeConfigReader;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The largest message that a node accepts, tested in a separate process with a limited heap. */
@Tag("exhaustive")
class SmallHeapTest {

    @ParameterizedTest
    @CsvSource({"256, x", "400, x", "512, x", "256, €", "400, €", "512, €"})
    void shouldParseTheLargestConfigurableMessage(int heapMib, char first) throws IOException {
        Process java = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx" + heapMib + "m",
                        "-XX:+UseG1GC",
                        "-XX:G1HeapRegionSize=4m",
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("java.class.path"),
                        SmallHeapTest.class.getName(),
                        String.valueOf(first == '€'))
                .redirectErrorStream(true)
                .start();

        assertThat(new String(java.getInputStream().readAllBytes(), UTF_8)).endsWith("parsed\n");
    }

    /** Reads the message several times, while as much of the heap is occupied as in a server. */
    public static void main(String[] arguments) throws IOException {
        long heapBytes = Runtime.getRuntime().maxMemory();
        byte[][] server = new byte[100][1 << 20];
        boolean isWide = Boolean.parseBoolean(arguments[0]);
        // Each character of a text takes two bytes if one of them is outside Latin-1.
        int largest = largestMessage(heapBytes) / (isWide ? 2 : 1);
        BodyReader reader = new BodyReader(
                largest + 100,
                new HeapBudget(BodyHeap.share(heapBytes)),
                ProblemType.OVERLOADED,
                2,
                0,
                System::nanoTime);
        for (int i = 0; i < 4; i++) {
            int[] length = {0};
            reader.read(body(largest, isWide), bytes -> {
                JsonBody.parse(
                        bytes,
                        (name, value, parser) ->
                                length[0] = JsonBody.utf8(JsonBody.message(value, parser, largest)).length);
                return null;
            });
            if (length[0] != largest || server.length == 0) {
                throw new AssertionError(length[0] + " of " + largest);
            }
        }
        System.out.println("parsed");
    }

    /** The largest message for this heap, as the node limits the configured size. */
    private static int largestMessage(long heapBytes) {
        return new NodeConfigReader(
                        name -> Optional.of(String.valueOf(NodeConfig.MAX_MESSAGE_BYTES))
                                .filter(value -> name.equals("replicatedlog.max-message-bytes")),
                        heapBytes,
                        type -> false)
                .read()
                .bounds()
                .maxMessageBytes();
    }

    private static InputStream body(int messageBytes, boolean isWide) {
        byte[] part = "x".repeat(1 << 16).getBytes(UTF_8);
        byte[] first = (isWide ? "€" : "xyz").getBytes(UTF_8);
        List<InputStream> parts = new ArrayList<>();
        parts.add(new ByteArrayInputStream("{\"message\":\"".getBytes(UTF_8)));
        parts.add(new ByteArrayInputStream(first));
        for (int left = messageBytes - first.length; left > 0; left -= part.length) {
            parts.add(new ByteArrayInputStream(part, 0, Math.min(left, part.length)));
        }
        parts.add(new ByteArrayInputStream("\"}".getBytes(UTF_8)));
        return new SequenceInputStream(Collections.enumeration(parts));
    }
}
