package io.replicatedlog.api.admin;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.access.AccessRefusedException;
import io.replicatedlog.access.Caller;
import io.replicatedlog.access.Permit;
import io.replicatedlog.access.Rights;
import io.replicatedlog.api.admin.EraseResource.ErasureDocument;
import io.replicatedlog.api.admin.EraseResource.PreviewDocument;
import io.replicatedlog.erasure.LoneNode;
import io.replicatedlog.http.BadRequestProblem;
import io.replicatedlog.log.Entry;
import io.replicatedlog.log.ReplicatedLogException;
import io.replicatedlog.log.disk.Disk;
import io.replicatedlog.log.disk.SimulatedDisk;
import io.replicatedlog.reading.ReadLevel;
import io.replicatedlog.runtime.RequestRefusedException;
import io.replicatedlog.syntax.Erasure;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Each form of a request against each rule, first as a dry run. An outcome is a refusal, the erased offsets, or {@code archives}
 * for an erasure that selects nothing in the log.
 *
 * <pre>
 * offset  0 (trimmed)  1       2       3        4       5       6
 * stream  gone         mail-1  mail-2  audit-1  (none)  mail-1  audit-1
 * year    2001         2001    2001    2001     2001    2010    2010
 * </pre>
 */
class EraseRequestTest extends LoneNode {

    private static final Instant NOW = Instant.parse("2010-01-01T00:00:00Z");

    private final SimulatedDisk disk = new SimulatedDisk();

    private String role = Rights.ERASER;

    @Override
    protected Disk disk() {
        return disk;
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            'streams':'mail-1'                                               | 1 5
            'streams':'mail-*'                                               | 1 2 5
            'streams':'mail-*','before':2                                    | 1
            'streams':'mail-*','before':7                                    | 1 2 5
            'streams':'mail-*','before':8                                    | NOT_COMMITTED
            'streams':'mail-*','before':8,'trimmed':true                     | NOT_COMMITTED
            'streams':'mail-2','before':2                                    | NOTHING_TO_ERASE
            'streams':'mail-*','until':'2010-01-01T00:00:00Z'                | 1 2
            'streams':'mail-*','until':'2000-01-01T00:00:00Z'                | NOTHING_TO_ERASE
            'offset':2                                                       | 2
            'offset':4                                                       | 4
            'offset':1,'trimmed':true                                        | 1
            'offset':7                                                       | NOT_COMMITTED
            'offset':7,'trimmed':true                                        | NOT_COMMITTED
            'offset':0                                                       | TrimmedException
            'offset':0,'trimmed':false                                       | TrimmedException
            'offset':0,'trimmed':true                                        | archives
            'streams':'gone'                                                 | NOTHING_TO_ERASE
            'streams':'gone','trimmed':true                                  | archives
            'streams':'gone','before':1                                      | NOTHING_TO_ERASE
            'streams':'gone','before':1,'trimmed':true                       | archives
            'streams':'gone','before':0,'trimmed':true                       | NOTHING_TO_ERASE
            'offset':2,'logId':'OWN'                                         | 2
            'offset':2,'logId':'OTHER'                                       | OtherLogException
            'offset':0,'logId':'OTHER','trimmed':true                        | OtherLogException
            'streams':'mail-1','logId':'OTHER'                               | OtherLogException
            'streams':'mail-1','logId':'OTHER','before':2                    | OtherLogException
            """)
    void shouldEraseOnlyWhatIsSelected(String members, String outcome) {
        assertOutcome(members, outcome);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            'reason':'no selection'                                          | BAD_REQUEST
            'before':2                                                       | BAD_REQUEST
            'streams':'mail-1','offset':2                                    | BAD_REQUEST
            'offset':2,'before':3                                            | BAD_REQUEST
            'offset':2,'until':'2005-01-01T00:00:00Z'                        | BAD_REQUEST
            'streams':'mail-1','until':'2005-01-01T00:00:00Z','before':7     | BAD_REQUEST
            'streams':'mail-1','until':'2005-01-01T00:00:00Z','trimmed':true | BAD_REQUEST
            'streams':'mail-1','until':'2010-01-01T00:00:00.001Z'            | BAD_REQUEST
            'streams':'mail-1','before':-1                                   | BAD_REQUEST
            'streams':'mail-1','before':'2'                                  | BAD_REQUEST
            'streams':'mail-1','dryrun':'true'                               | BAD_REQUEST
            'streams':'mail-1','trimmed':'true'                              | BAD_REQUEST
            'streams':'mail-1','logId':'1'                                   | BAD_REQUEST
            'streams':'mail-1','reason':'\\ud800'                            | BAD_REQUEST
            'streams':1                                                      | BAD_REQUEST
            'offset':-1,'trimmed':true                                       | BAD_REQUEST
            'streams':'*'                                                    | INVALID_STREAM
            'streams':'*','before':7                                         | INVALID_STREAM
            'streams':'','before':2,'trimmed':true                           | INVALID_STREAM
            """)
    void shouldRejectAnUnclearRequest(String members, String outcome) {
        assertOutcome(members, outcome);
    }

    @ParameterizedTest
    @CsvSource({"500, 2", "501, BAD_REQUEST"})
    void shouldLimitTheBytesOfAReason(int letters, String outcome) {
        assertOutcome("'offset':2,'reason':'" + "ä".repeat(letters) + "'", outcome);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
                       | 'streams':'audit-1'                                    | CANNOT_ERASE
                       | 'streams':'a*'                                         | CANNOT_ERASE
                       | 'streams':'audit-1','before':4                         | CANNOT_ERASE
                       | 'streams':'a*','before':4                              | CANNOT_ERASE
                       | 'streams':'audit-1','until':'2005-01-01T00:00:00Z'     | CANNOT_ERASE
                       | 'streams':'audit-9','trimmed':true                     | CANNOT_ERASE
                       | 'streams':'audit-9','trimmed':true,'before':1          | CANNOT_ERASE
                       | 'offset':3                                             | CANNOT_ERASE
                       | 'offset':3,'trimmed':true                              | CANNOT_ERASE
                       | 'offset':0,'trimmed':true                              | CANNOT_ERASE
                       | 'offset':1,'trimmed':true                              | 1
                       | 'offset':4                                             | 4
                       | 'streams':'mail-*','before':7                          | 1 2 5
            audit-*=1d | 'streams':'audit-1','until':'2009-12-31T00:00:00Z'     | CANNOT_ERASE
            audit-*=1d | 'streams':'audit-1'                                    | CANNOT_ERASE
            audit-*=1d | 'streams':'audit-1','before':4                         | CANNOT_ERASE
            audit-*=1d | 'offset':3                                             | CANNOT_ERASE
            a*=1d      | 'streams':'audit-1','until':'2005-01-01T00:00:00Z'     | CANNOT_ERASE
            """)
    void shouldEraseNoProtectedEntryWhateverItsTimestamp(String expire, String members, String outcome) {
        settings.put("replicatedlog.protect", "audit-*");
        settings.put("replicatedlog.expire", expire);

        assertOutcome(members, outcome);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            'streams':'mail-1'                                | 1 5
            'streams':'mail-2'                                | MISSING_ROLE
            'streams':'mail-1*'                               | MISSING_ROLE
            'streams':'mail-1','before':2                     | 1
            'streams':'mail-2','before':3                     | MISSING_ROLE
            'streams':'mail-2','until':'2005-01-01T00:00:00Z' | MISSING_ROLE
            'streams':'gone','trimmed':true                   | MISSING_ROLE
            'offset':1                                        | 1
            'offset':2                                        | MISSING_ROLE
            'offset':2,'trimmed':true                         | MISSING_ROLE
            'offset':4                                        | MISSING_ROLE
            'offset':0,'trimmed':true                         | MISSING_ROLE
            """)
    void shouldEraseOnlyTheStreamsOfALimitedRole(String members, String outcome) {
        role = Rights.ERASER + ":mail-1";

        assertOutcome(members, outcome);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            'streams':'mail-1'
            'streams':'mail-1','before':2
            'offset':1
            'offset':0,'trimmed':true
            """)
    void shouldDecideNothingWithoutAnEstablishedEpoch(String members) {
        fill();
        node.primaryLog().stepDown("over");

        assertThat(refusal(members + ",'dryRun':true")).isEqualTo("READ_ONLY");
    }

    @Test
    void shouldRecordWhoErasedWhatAndWhy() {
        fill();

        Record answer = send("'streams':'mail-*','until':'2005-01-01T00:00:00Z','reason':'4711'");

        assertThat(answer)
                .isEqualTo(
                        new ErasureDocument(7, NOW.toEpochMilli(), 5, List.of(), new PreviewDocument(2, 2, 0, true)));
        Entry erasure = entries(node.streams().named(Erasure.STREAM)).get(0);
        assertThat(erasure.writer()).isEqualTo("alice");
        assertThat(erasure.message())
                .isEqualTo(
                        "{\"streams\":\"mail-*\",\"before\":5,\"until\":\"2005-01-01T00:00:00Z\",\"reason\":\"4711\"}");
    }

    /** The settings come later, so that their record does not move the offsets. */
    private void fill() {
        Map<String, String> all = new HashMap<>(settings);
        settings.keySet().removeIf(name -> name.endsWith(".protect") || name.endsWith(".expire"));
        start();
        List.of("gone", "mail-1", "mail-2", "audit-1", "").forEach(stream -> append(stream, "old " + stream));
        time.setWallClock(NOW.toEpochMilli());
        List.of("mail-1", "audit-1").forEach(stream -> append(stream, "new " + stream));
        trimTo(1);
        if (!all.equals(settings)) {
            settings.putAll(all);
            start();
        }
    }

    private void assertOutcome(String members, String outcome) {
        fill();
        long end = node.storage().log().end();
        if (Character.isUpperCase(outcome.charAt(0))) {
            assertThat(List.of(refusal(members + ",'dryRun':true"), refusal(members)))
                    .containsOnly(outcome);
            assertThat(node.storage().log().end()).isEqualTo(end);
            return;
        }
        PreviewDocument preview = (PreviewDocument) send(members + ",'dryRun':true");
        assertThat(node.storage().log().end()).as("end after the dry run").isEqualTo(end);

        assertThat(send(members + ",'dryRun':false")).isInstanceOf(ErasureDocument.class);
        List<Entry> erased = node.wholeLog(ReadLevel.COMMITTED).page(1, 10, Long.MAX_VALUE).entries().stream()
                .filter(entry -> entry.kind() == Entry.Kind.ERASED)
                .toList();
        assertThat(erased.stream().map(entry -> Long.toString(entry.offset())).collect(joining(" ")))
                .isEqualTo(outcome.replace("archives", ""));
        assertThat(preview.messages()).isEqualTo(erased.size());
    }

    private String refusal(String members) {
        try {
            return "accepted: " + send(members);
        } catch (RequestRefusedException e) {
            return e.reason().name();
        } catch (AccessRefusedException e) {
            return e.reason().name();
        } catch (BadRequestProblem e) {
            return e.type().name();
        } catch (ReplicatedLogException e) {
            return e.getClass().getSimpleName();
        }
    }

    private Record send(String members) {
        String body = ('{' + members + '}')
                .replace('\'', '"')
                .replace("OWN", node.primaryLog().logId().map(Object::toString).orElse(""))
                .replace("OTHER", "00000000-0000-0000-0000-000000000001");
        Caller caller = new Caller("alice", Set.of(role), "groups", new Rights(Set.of(role)), "", Long.MAX_VALUE);
        Permit permit = new Permit(caller, Permit.OPEN.revocations(), refusal -> {});
        return finish(new EraseRequest(body.getBytes(UTF_8), permit, time).carryOut(node));
    }
}
