package io.replicatedlog.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.backup.BackupFile;
import io.replicatedlog.cli.Sandbox.Result;
import io.replicatedlog.cli.node.NodeSettings;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The commands for a standby site: {@code site}, {@code status}, {@code init} and {@code restore}. */
@Tag("slow")
class ChangeSiteTest {

    private static final String FORK = "'fork':{'logId':'L','offset':7,'lastAt':'2027-01-01T10:00:00Z'}";
    private static final String STANDBY = "https://b1:8443,https://b2:8443";

    @TempDir
    private Path folder;

    private Sandbox box;

    @BeforeEach
    void open() {
        box = new Sandbox(folder);
    }

    @AfterEach
    void close() {
        box.close();
    }

    private Result run(String line) {
        return box.run(line, InputStream.nullInputStream());
    }

    @Test
    void shouldPreviewAndConfirmATakeover() {
        box.node.on(
                "/site",
                200,
                "{'changed':false,'logId':'L'," + FORK + ",'nodes':[{'url':'http://a','saved':[]}],'silent':[]}");

        assertThat(box.succeed("site takeover --dry-run " + box.url))
                .isEqualTo(
                        "A takeover would keep the entries up to offset 6, appended at 2027-01-01T10:00:00Z, of log L; nothing was changed\n");
        assertThat(box.onTerminal("n", "site", "takeover", box.url)).contains("Not confirmed");
        assertThat(box.node.requests)
                .singleElement()
                .satisfies(request -> assertThat(request.body()).contains("\"dryRun\":true"));
    }

    @Test
    void shouldNameTheSavedFilesAndTheSilentNodes() {
        box.node.on(
                "/site",
                200,
                "{'changed':true,'logId':'M','nodes':[{'url':'http://a','saved':['/d/forked-7']}],'silent':['http://c']}");

        Result result = run("site rejoin " + box.url);

        assertThat(result.out()).contains("now a standby of log M", "http://a has saved /d/forked-7");
        assertThat(result.err()).contains("http://c; repeat the command");
    }

    @Test
    void shouldFailAtAStandbyOnlyIfItDoesNotFollowTheLog() {
        String state =
                "{'role':'SECONDARY','url':'http://b','logId':'L','epoch':2,'start':0,'end':10,'committed':10,'members':[],"
                        + "'site':{'role':'STANDBY','lagSeconds':0.25%s,'other':[]}}";
        try (StubNode following = new StubNode();
                StubNode cutOff = new StubNode()) {
            following.on("/cluster", 200, state.formatted(""));
            cutOff.on("/cluster", 200, state.formatted(",'problem':'no answer'"));

            assertThat(box.succeed("status --url " + following.url())).containsPattern("http://b +standby +10 +0.3 s");
            assertThat(run("status --url " + cutOff.url()).err()).contains("does not follow the log: no answer");
        }
    }

    @Test
    void shouldGiveEachSiteTheOtherOneAlsoInARepeatAndForANewNode() throws IOException {
        box.init();
        box.succeed("init @prod --standby " + STANDBY);
        box.succeed("init @prod --standby " + STANDBY);
        assertThat(run("init @prod --add https://n3:8443").err()).contains("--beside");
        box.succeed("init @prod --add https://n3:8443 --beside https://n1:8443");

        Map<String, String> active = NodeSettings.read(folder.resolve("prod/n1"));
        assertThat(active)
                .containsEntry("REPLICATEDLOG_OTHER_SITE", STANDBY)
                .doesNotContainKey("REPLICATEDLOG_CREATE_LOG");
        assertThat(NodeSettings.read(folder.resolve("prod/n3"))).containsEntry("REPLICATEDLOG_OTHER_SITE", STANDBY);
        assertThat(NodeSettings.read(folder.resolve("prod/b2")))
                .containsEntry("REPLICATEDLOG_NODES", STANDBY)
                .containsEntry("REPLICATEDLOG_OTHER_SITE", active.get("REPLICATEDLOG_NODES"))
                .containsEntry("REPLICATEDLOG_CLUSTER_SECRET", active.get("REPLICATEDLOG_CLUSTER_SECRET"))
                .containsEntry("REPLICATEDLOG_CREATE_LOG", "false");
    }

    @Test
    void shouldKeepTheIdOfTheLogInARestoreForAStandby() throws IOException {
        BackupFile.Content backup = BackupFile.finished(Sandbox.BACKUP, _ -> {});

        box.succeed("restore " + Sandbox.BACKUP + " @data --standby");

        assertThat(Files.readString(folder.resolve("data/identity")))
                .contains("log-id " + backup.log(), "committed " + backup.end(), "complete false")
                .doesNotContain("forks");
    }
}
