package io.replicatedlog.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.InputStream;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ShowStatusTest {

    /** Takes the URLs of the primary and a secondary, and further members of the document. */
    private static final String PRIMARY = """
            {'role':'PRIMARY','url':'%1$s','mode':'READ_WRITE','epoch':1,'members':['%1$s','%2$s'],
             'secondaries':[{'url':'%2$s','state':'member','health':'HEALTHY','acknowledged':5,'lag':0}]%3$s}
            """;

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

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            true  | 'stalledSeconds':7 | The log commits nothing: entries have waited for 7 s
            false | 'stalledSeconds':7 | The log commits nothing: entries have waited for 7 s
            false | 'indexFails':true  | The primary's index of streams or idempotency keys fails
            """)
    void shouldFailIfThePrimaryStaysButCannotDoItsWork(
            boolean asksPrimary, String field, String error, @TempDir Path folder) {
        try (StubNode primary = new StubNode();
                StubNode secondary = new StubNode();
                Sandbox box = new Sandbox(folder)) {
            String state = PRIMARY.formatted(primary.url(), secondary.url(), "," + field);
            primary.on("/cluster", 200, state);
            secondary
                    .on("/cluster", 200, "{'role':'SECONDARY','url':'%s'}".formatted(secondary.url()))
                    .on("/cluster/primary", 200, state);
            box.url = asksPrimary ? primary.url() : secondary.url();

            Sandbox.Result result = box.run("status", InputStream.nullInputStream());

            assertThat(result.status()).isOne();
            assertThat(result.err()).contains(error);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "primary,   primary,   disk,    fsyncs take 200 ms",
        "primary,   secondary, network, round trips take 200 ms",
        "secondary, primary,   process, timers are late by 200 ms",
        "secondary, secondary, later,   200 ms"
    })
    void shouldNameASlowNodeAndSucceed(String asked, String slow, String cause, String symptom, @TempDir Path folder) {
        try (StubNode primary = new StubNode();
                StubNode secondary = new StubNode();
                Sandbox box = new Sandbox(folder)) {
            Map<String, String> urls = Map.of("primary", primary.url(), "secondary", secondary.url());
            String slowNodes =
                    "'slowNodes':[{'url':'%s','cause':'%s','ms':200,'usualMs':2}]".formatted(urls.get(slow), cause);
            String state = PRIMARY.formatted(primary.url(), secondary.url(), "," + slowNodes);
            primary.on("/cluster", 200, state);
            secondary
                    .on("/cluster", 200, "{'role':'SECONDARY','url':'%s'}".formatted(secondary.url()))
                    .on("/cluster/primary", 200, state);
            box.url = urls.get(asked);

            Sandbox.Result result = box.run("status", InputStream.nullInputStream());

            assertThat(result.status()).isZero();
            assertThat(result.out().lines().filter(line -> line.contains("slow")))
                    .singleElement()
                    .asString()
                    .startsWith(urls.get(slow) + " ")
                    .endsWith("slow " + cause + ": " + symptom + ", against 2 ms on other nodes");
            assertThat(box.run("status --json", InputStream.nullInputStream()).out())
                    .contains(slowNodes.replace('\'', '"'));
        }
    }

    @Test
    void shouldNameNoSlowNodeIfThePrimaryReportsNone(@TempDir Path folder) {
        try (StubNode primary = new StubNode();
                StubNode secondary = new StubNode();
                Sandbox box = new Sandbox(folder)) {
            primary.on("/cluster", 200, PRIMARY.formatted(primary.url(), secondary.url(), ""));
            box.url = primary.url();

            Sandbox.Result result = box.run("status", InputStream.nullInputStream());

            assertThat(result.status()).isZero();
            assertThat(result.out()).contains(secondary.url()).doesNotContain("slow");
        }
    }
}
