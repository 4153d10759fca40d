package io.replicatedlog.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.InputStream;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The question and the request of {@code consumers rewind}. */
@Timeout(60)
class RewindConsumerTest {

    private Sandbox box;

    @BeforeEach
    void open(@TempDir Path folder) {
        box = new Sandbox(folder);
    }

    @AfterEach
    void close() {
        box.close();
    }

    @Test
    void shouldPassOnlyTheEntriesThatAnOperatorHasAgreedTo() {
        passes(4);

        assertThat(box.onTerminal("n", "consumers", "rewind", "c", "--since", "2999-01-01"))
                .containsSubsequence("in the future", "would pass 4 unhandled entries", "[y/N]", "nothing was changed");
        assertThat(changes()).isEmpty();
        assertThat(box.onTerminal("y", "consumers", "rewind", "c", "--to", "end"))
                .containsSubsequence("[y/N]", "it passes 4");
        assertThat(changes()).containsExactly("{\"to\":10}");
    }

    @Test
    void shouldNotAskAScriptOrAfterYes() {
        passes(4);

        assertThat(box.run("consumers rewind c --since 2999-01-01", InputStream.nullInputStream())
                        .err())
                .contains("would pass 4")
                .doesNotContain("[y/N]");
        assertThat(box.onTerminal("n", "consumers", "rewind", "c", "--to", "end", "--yes"))
                .doesNotContain("[y/N]");
        assertThat(changes()).hasSize(2);
    }

    @Test
    void shouldNotAskIfNoEntryIsPassed() {
        passes(0);

        assertThat(box.onTerminal("n", "consumers", "rewind", "c", "--to", "end"))
                .startsWith("c continues at offset 10");
    }

    @Test
    void shouldForceOnlyIfAsked() {
        passes(0);

        box.succeed("consumers rewind c --to start");
        box.succeed("consumers rewind c --to start --force");

        assertThat(changes()).containsExactly("{\"to\":\"start\"}", "{\"to\":\"start\",\"force\":true}");
    }

    private void passes(int count) {
        box.node.on(
                "/consumers/c/rewind",
                200,
                "{'position':10,'generation':1,'before':{'position':2},'passed':{'complete':true,'count':" + count
                        + "}}");
    }

    private List<String> changes() {
        return box.node.requests.stream()
                .filter(request -> request.line().startsWith("POST"))
                .map(StubNode.Request::body)
                .filter(body -> !body.contains("dryRun"))
                .toList();
    }
}
