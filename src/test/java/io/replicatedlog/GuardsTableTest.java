package io.replicatedlog;

import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.system.fixture.ApiDescription;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * The manual's list of everything that deletes or overwrites is complete, and a test shows each of its guards, previews and
 * records. {@code MistypedArgumentTest} checks the list's commands.
 */
class GuardsTableTest {

    private static final String NONE = "none";

    private static final Set<String> HARMLESS_ROUTES = Set.of(
            "POST /api/v1/append",
            "POST /api/v1/appends",
            "POST /api/v1/ingest/{name}",
            "POST /api/v1/ingest/{name}/v1/logs",
            "POST /api/v1/streams/{name}",
            "POST /api/v1/backup/result",
            "POST /api/v1/cluster/primary",
            "POST /api/v1/cluster/nodes",
            "POST /api/v1/consumers/{name}/errors",
            "POST /api/test/replication_block");

    /** These only set the speed of a deletion, or are guards. */
    private static final Set<String> HARMLESS_SETTINGS = Set.of(
            "replicatedlog.keep",
            "replicatedlog.protect",
            "replicatedlog.create-log",
            "replicatedlog.erase-period-ms",
            "replicatedlog.erase-bytes-per-second");

    /** By the first name of a row: the tests of its guard, its preview and its record. */
    private static final Map<String, List<String>> TESTS = Map.ofEntries(
            Map.entry(
                    "trim",
                    List.of(
                            "KeepingNodeTest#shouldNeverTrimALogThatKeepsForEver",
                            "ProgramTest#shouldSayWhatATrimDeletesInItsDryRunItsQuestionAndItsResult",
                            "KeepingNodeTest#shouldTrimOnlyOldEntriesAndRecordEachTrim")),
            Map.entry(
                    "erase",
                    List.of(
                            "ErasingNodeTest#shouldNameTheRuleThatProtectsAStream",
                            "ErasingNodeTest#shouldCountWhatAnErasureWouldTake",
                            "ErasingNodeTest#shouldHideMessagesAtOnceAndRemoveThemFromTheFilesSoon")),
            Map.entry(
                    "prune",
                    List.of(
                            "KeepingArchiveTest#shouldRememberTheAgeThroughBackupsCopiesAndPrunes",
                            "ArchiveTest#shouldSayTheAgeInWordsAndTheOldestEntryThatStays",
                            "ArchiveTest#shouldPruneWholeOldPartsAndStayValid")),
            Map.entry("backup", List.of("BackupOptionsTest#shouldRemoveErasedMessagesAfterTwoWeeks", NONE, NONE)),
            Map.entry(
                    "reverted",
                    List.of(
                            "RevertedDisksIT#shouldRefuseToPrepareTheDirectoryOfARunningNode",
                            NONE,
                            "RevertedDirectoryTest#shouldBeginANewLogAndKeepTheEarlierIdentityThroughARepeat")),
            Map.entry(
                    "site takeover",
                    List.of(
                            "SitesTest#shouldRefuseATakeoverWhileTheActiveSiteAnswersAndChangeNothingInADryRun",
                            "ChangeSiteTest#shouldPreviewAndConfirmATakeover",
                            "SitesTest#shouldFenceTheOldSiteOnFirstContactAndSaveWhatOnlyItHas")),
            Map.entry(
                    "rules add",
                    List.of(
                            "RulingNodeTest#shouldLetOnlyAChangeWaitThatDeletesMore",
                            "RulesIT#shouldPreviewAChangeAndShowItUntilItIsCancelled",
                            "RulingNodeTest#shouldRecordAChangeWithItsAuthorAndReasonAndNeverEraseIt")),
            Map.entry(
                    "replicatedlog.retention",
                    List.of(
                            "KeepingNodeTest#shouldKeepYoungEntriesBeyondTheRetainedSize",
                            "ShownRulesTest#shouldShowTheRulesOfThePrimary",
                            NONE)),
            Map.entry(
                    "replicatedlog.expire",
                    List.of(
                            "ErasingNodeTest#shouldAppendOnlyTheNarrowerErasuresThatHaveMessagesAlsoAfterATrim",
                            "ShownRulesTest#shouldShowTheRulesOfThePrimary",
                            "ErasingNodeTest#shouldExpireEntriesByTheirMeasuredAgeAndAppendNoNeedlessErasure")),
            Map.entry(
                    "replicatedlog.data-directory",
                    List.of("NoNewLogTest#shouldFoundNoLogAndSayWhy", NONE, "NoNewLogTest#shouldWarnAtTheStart")),
            Map.entry(
                    "replicatedlog.storage=memory",
                    List.of("WrongConfigurationTest#shouldRefuseToForbidANewLogInMemory", NONE, NONE)),
            Map.entry(
                    "replicatedlog.recovery-answers",
                    List.of(
                            "RecoveryPermissionTest#shouldHoldUntilItIsUsedAndAgainAfterAStartWithoutTheSetting",
                            NONE,
                            "VoteTallyRecoveryTest#shouldWinWithoutAMajorityIfAnOperatorAllowsItAndTheTimeIsOver")),
            Map.entry(
                    "replicatedlog.testing-api.enabled",
                    List.of(
                            "GuardsIT#shouldSayWhyAnEmptyNodeFoundsNoLogAndStartAfterARestore",
                            NONE,
                            "ApiForTestsIT#shouldCreateANewLogOnEveryNode")),
            Map.entry(
                    "./cluster wipe",
                    List.of("ClusterScriptTest#shouldWipeOnlyTheLogWhereOtherFilesLieBesideIt", NONE, NONE)));

    private static String list() throws IOException {
        return Files.readString(Path.of("docs/operate/deletion-protection.md"))
                .split("## Everything that deletes or overwrites")[1]
                .split("\n## ")[0];
    }

    @Test
    void shouldListEachRouteThatIsNotHarmless() throws IOException {
        assertThat(list())
                .contains(ApiDescription.operations()
                        .filter(one -> !Set.of("GET", "HEAD", "OPTIONS").contains(one.method()))
                        .map(one -> one.method() + " " + one.path())
                        .filter(route -> !HARMLESS_ROUTES.contains(route))
                        .map(route -> '`' + route + '`')
                        .toList());
    }

    @Test
    void shouldListEachSettingWhoseDescriptionSpeaksOfALoss() throws IOException {
        List<String> settings = Pattern.compile("(?m)^\\| `([\\w.-]+)` .*(delet|eras|trim|\\blos[et])")
                .matcher(Files.readString(Path.of("docs/reference/configuration.md")))
                .results()
                .map(row -> row.group(1))
                .filter(name -> !HARMLESS_SETTINGS.contains(name))
                .toList();

        assertThat(settings).hasSizeGreaterThan(4);
        assertThat(list()).contains(settings);
    }

    @Test
    void shouldHaveATestOfEachGuardPreviewAndRecord() throws IOException {
        List<String[]> rows = list().lines()
                .filter(line -> line.startsWith("| `"))
                .map(line -> line.substring(2).split(" \\| ?"))
                .filter(cells -> cells.length == 4)
                .toList();

        assertThat(rows)
                .extracting(cells -> cells[0].split("`")[1])
                .containsExactlyInAnyOrderElementsOf(TESTS.keySet());
        for (String[] cells : rows) {
            List<String> tests = TESTS.get(cells[0].split("`")[1]);
            for (int column = 1; column < cells.length; column++) {
                String test = tests.get(column - 1);
                assertThat(cells[column].startsWith(NONE) ? NONE.equals(test) : exists(test))
                        .as("%s of %s: %s", cells[column], cells[0], test)
                        .isTrue();
            }
        }
    }

    private static boolean exists(String test) throws IOException {
        String[] names = test.split("#");
        for (String module : List.of(
                "src/test/java", "system-tests/src/test", "core/src/test", "store/src/test", "clients/cli/src/test")) {
            try (Stream<Path> files = Files.walk(Path.of(module))) {
                for (Path file :
                        files.filter(one -> one.endsWith(names[0] + ".java")).toList()) {
                    if (Files.readString(file).contains("void " + names[1] + "(")) {
                        return true;
                    }
                }
            }
        }
        return false;
    }
}
