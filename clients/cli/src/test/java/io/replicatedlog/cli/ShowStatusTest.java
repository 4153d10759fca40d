package io.replicatedlog.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.InputStream;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ShowStatusTest {

    @Test
    void shouldShowTheEndOfEachNodeWithoutAPrimary(@TempDir Path folder) {
        try (StubNode first = new StubNode();
                StubNode second = new StubNode();
                Sandbox box = new Sandbox(folder)) {
            Map<StubNode, Integer> ends = Map.of(first, 17, second, 23);
            ends.forEach(
                    (node, end) -> node.on("/cluster", 200, """
                    {'role':'SECONDARY','url':'%s','end':%d,'members':['%s','%s'],'readOnlyReason':'Waiting will not help'}
                    """.formatted(node.url(), end, first.url(), second.url())));
            box.url = first.url();

            Sandbox.Result result = box.run("status", InputStream.nullInputStream());

            assertThat(result.status()).isOne();
            assertThat(result.err()).contains("Waiting will not help");
            ends.forEach((node, end) -> assertThat(result.out()).containsPattern(node.url() + " .* " + end + " "));
        }
    }
}
