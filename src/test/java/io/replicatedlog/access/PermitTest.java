package io.replicatedlog.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PermitTest {

    private static final Map<String, BiConsumer<Permit, String>> CHECKS = Map.of(
            "read", Permit::requireRead,
            "read prefix", Permit::requireReadOfPrefix,
            "write", Permit::requireWrite,
            "erase", Permit::requireErase,
            "expect", Permit::requireCondition);

    private final List<AccessRefusedException> reported = new ArrayList<>();

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            log-reader:a  | read        | a          |
            log-reader:a  | read        | b          | log-reader:b
            log-writer:a  | read        | a          | log-reader:a
            log-reader:*  | read        | consumer:c | log-consumer:c, or log-reader:consumer:c
            log-reader:a* | read prefix | a          |
            log-reader:a  | read prefix | a          | log-reader:a*
            log-writer:a  | write       | a          |
            log-reader:a  | write       | a          | log-writer:a
            log-writer:*  | write       | ''         | log-writer
            log-eraser:a  | erase       | a          |
            log-eraser:a  | erase       | a*         | log-eraser:a*
            log-writer:a  | erase       | a          | log-eraser:a
            log-reader:a  | expect      | a          |
            log-writer:a  | expect      | a          |
            log-eraser:a  | expect      | a          | log-reader:a
            log-writer:a  | expect      | ''         | log-reader
            """)
    void shouldRejectAndReportWhatARoleDoesNotCover(String role, String check, String streams, String missing) {
        Permit permit = permit("orders", role, 0, Revocations.NONE);

        Throwable thrown = catchThrowable(() -> CHECKS.get(check).accept(permit, streams));

        if (missing == null) {
            assertThat(thrown).isNull();
            assertThat(reported).isEmpty();
        } else {
            assertThat(thrown).hasMessage("The token lacks the role " + missing);
            assertThat(reported).singleElement().isSameAs(thrown);
        }
    }

    @Test
    void shouldRejectOnlyARevokedToken(@TempDir Path folder) throws IOException {
        Revocations revoked = Revocations.read(Files.writeString(folder.resolve("revoked"), "leaver"));

        permit("stayer", Rights.ADMIN, 0, revoked).requireUnrevoked();

        assertThatThrownBy(permit("leaver", Rights.ADMIN, 0, revoked)::requireUnrevoked)
                .hasMessage("The token is revoked");
    }

    @Test
    void shouldKeepTheKeysOfLimitedWritersApart() {
        assertThat(List.of(
                        key("a", "log-writer:s", "bc"),
                        key("ab", "log-writer:s", "c"),
                        key("ab", "log-writer:s", "bc"),
                        "bc",
                        "abc"))
                .doesNotHaveDuplicates();
        assertThat(key("a", Rights.WRITER, "bc")).isEqualTo("bc");
        assertThat(key("a", "log-writer:s", "")).isEmpty();
    }

    @Test
    void shouldLimitAWaitToTheLifeOfTheToken() {
        long nowMs = System.currentTimeMillis();

        assertThat(permit("a", Rights.READER, nowMs + 3_600_000, Revocations.NONE)
                        .leftMs())
                .isBetween(1L, 3_600_000L);
        assertThatThrownBy(permit("a", Rights.READER, nowMs - 1, Revocations.NONE)::leftMs)
                .hasMessageStartingWith("The token expired");
        assertThat(reported)
                .extracting(AccessRefusedException::reason)
                .containsExactly(AccessRefusedException.Reason.EXPIRED_TOKEN);
    }

    @Test
    void shouldNameAnotherClaimOfRolesThanTheDefault() {
        Caller caller = new Caller("a", Set.of(), "realm_access.roles", new Rights(Set.of()), "id", 0);

        assertThatThrownBy(() -> new Permit(caller, Revocations.NONE, reported::add).requireRead("s"))
                .hasMessageContainingAll("log-reader:s", "only its claim realm_access.roles counts");
    }

    private String key(String name, String role, String key) {
        return permit(name, role, 0, Revocations.NONE).storedKey(key);
    }

    private Permit permit(String name, String role, long expiresMs, Revocations revocations) {
        Set<String> roles = Set.of(role);
        return new Permit(
                new Caller(name, roles, "groups", new Rights(roles), "id", expiresMs), revocations, reported::add);
    }
}
