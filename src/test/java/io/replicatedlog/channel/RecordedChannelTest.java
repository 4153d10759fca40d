package io.replicatedlog.channel;

import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.identity.Members;
import io.replicatedlog.protocol.Acknowledgement;
import io.replicatedlog.protocol.Batch;
import io.replicatedlog.released.RecordedData;
import io.replicatedlog.released.Release;
import jakarta.ws.rs.HttpMethod;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.QueryParam;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** This release makes the calls of the last release's channel, and reads and writes its frames ({@code system-tests/released/README.md}). */
class RecordedChannelTest {

    private final List<String> lines;

    RecordedChannelTest() throws IOException {
        lines = Files.readAllLines(Release.last().file("channel.txt"));
    }

    @Test
    void shouldMakeTheSameCalls() {
        List<String> present = Stream.of(ChannelClient.class.getMethods())
                .filter(method -> method.isAnnotationPresent(POST.class))
                .map(RecordedChannelTest::call)
                .toList();

        assertThat(lines)
                .filteredOn(line -> !line.matches("[<>] .*"))
                .map(line -> line.replaceAll("=[0-9a-f-]{36}", ""))
                .hasSize(2)
                .isSubsetOf(present);
    }

    private static String call(Method method) {
        return HttpMethod.POST + " "
                + ChannelClient.class.getAnnotation(Path.class).value()
                + method.getAnnotation(Path.class).value() + "?"
                + method.getParameters()[0].getAnnotation(QueryParam.class).value() + " "
                + method.getAnnotation(Produces.class).value()[0];
    }

    @Test
    void shouldBeginWithAnEmptyFrameInEachDirection() {
        assertThat(List.of(frames('>').get(0), frames('<').get(0))).containsOnly(Samples.frames(new byte[0]));
    }

    /** The last eight bytes of an acknowledgement have the times that pings now carry. */
    @Test
    void shouldReadAndWriteTheFrames() throws IOException {
        assertThat(frames('>'))
                .allSatisfy(frame -> assertThat(Samples.frames(content(frame))).isEqualTo(frame));
        assertThat(frames('<').stream().skip(1))
                .isNotEmpty()
                .allSatisfy(frame -> assertThat(Frames.of(Frames.acknowledgement(content(frame))))
                        .hasSameSizeAs(content(frame))
                        .startsWith(Arrays.copyOf(content(frame), 58)));
    }

    /** Writing what was read would not show two fields that have changed places. */
    @Test
    void shouldUnderstandEachAcknowledgementAsTheAnswerToItsBatch() throws IOException {
        List<byte[]> batches = frames('>');
        List<byte[]> answers = frames('<');

        assertThat(IntStream.range(1, batches.size())).isNotEmpty().allSatisfy(index -> {
            Batch batch = Batch.decode(content(batches.get(index)));
            Acknowledgement answer = Frames.acknowledgement(content(answers.get(index)));

            assertThat(answer.end()).isBetween(batch.records().end(), new RecordedData(Release.last()).end());
            assertThat(answer.node().version()).as("a random id").isEqualTo(4);
            assertThat(answer.node()).isNotEqualTo(batch.node());
            batch.members()
                    .map(Members::version)
                    .ifPresent(version -> assertThat(answer.members()).contains(version));
        });
    }

    private List<byte[]> frames(char direction) {
        return lines.stream()
                .filter(line -> line.charAt(0) == direction)
                .map(line -> HexFormat.of().parseHex(line.substring(2)))
                .toList();
    }

    private static byte[] content(byte[] frame) throws IOException {
        return Frames.read(new ByteArrayInputStream(frame));
    }
}
