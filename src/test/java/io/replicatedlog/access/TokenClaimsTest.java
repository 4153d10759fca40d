package io.replicatedlog.access;

import static org.assertj.core.api.Assertions.assertThat;

import com.nimbusds.jose.util.JSONObjectUtils;
import io.replicatedlog.settings.RoleSettings;
import java.text.ParseException;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The name and the roles in tokens of several shapes. */
class TokenClaimsTest {

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {"upn":"u","preferred_username":"p","sub":"s"} | u
            {"preferred_username":"p","sub":"s"}           | p
            {"upn":"","sub":"s"}                           | s
            {"upn":7}                                      |
            """)
    void shouldFallBackForTheName(String token, String name) throws ParseException {
        assertThat(claims(token, null).name()).isEqualTo(Optional.ofNullable(name));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {"groups":["log-writer"]}                 | roles               | false
            {"groups":["log-writer"]}                 | groups              | true
            {"groups":["log-admin"],"a":"log-writer"} | a                   | true
            {"groups":["/log-writer"]}                |                     | true
            {"groups":["/team/log-writer"]}           |                     | false
            {"roles":["log-writer"]}                  |                     | false
            {"roles":[1,null,"log-writer"]}           | roles               | true
            {"roles":"log-writer"}                    | roles               | true
            {"scope":"openid log-writer log-reader"}  | scope               | true
            {"rights":"log-reader  log-writer"}       | rights              | true
            {"roles":"former log-writer"}             | roles               | false
            {"groups":["log-reader log-writer"]}      |                     | false
            {"roles":["log-reader"]}                  | roles               | false
            {"a":{"roles":["log-writer"]}}            | a.roles             | true
            {"a":{"roles":["log-writer"]}}            | a                   | false
            {"a":["log-writer"]}                      | a.roles             | false
            {"a":{"b.c":{"roles":["log-writer"]}}}    | a.b.c.roles         | true
            {"https://a.example/r":["log-writer"]}    | https://a.example/r | true
            {"sub":"orders"}                          |                     | true
            {"sub":"orders-2"}                        |                     | false
            {"sub":"x","preferred_username":"orders"} |                     | false
            """)
    void shouldFindRolesOnlyWhereTheSettingsSay(String token, String claim, boolean mayAppend) throws ParseException {
        assertThat(claims(token, claim).roles().contains(Rights.WRITER)).isEqualTo(mayAppend);
        assertThat(claims(token, claim).roles()).doesNotContain(Rights.ADMIN);
    }

    private static TokenClaims claims(String token, String claim) throws ParseException {
        return new TokenClaims(
                JSONObjectUtils.parse(token)::get,
                new RoleSettings(
                        Optional.ofNullable(claim).orElse(RoleSettings.GROUPS),
                        Map.of("orders", Set.of(Rights.WRITER))));
    }
}
