package io.replicatedlog.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.InputStream;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SetEntryAsideTest {

    @Test
    void shouldSayThatAnotherEntryStillFails(@TempDir Path folder) {
        try (Sandbox box = new Sandbox(folder)) {
            box.node
                    .on("/consumers/c", 200, "{'failing':[{'offset':4}]}")
                    .on("/consumers/c/set-aside", 200, "{'entries':1}");

            assertThat(box.run("consumers set-aside c 6", InputStream.nullInputStream())
                            .err())
                    .contains("Entry 6 was not failing; c still fails at entry 4");
            assertThat(box.run("consumers set-aside c 4", InputStream.nullInputStream())
                            .err())
                    .isEmpty();
        }
    }
}
