package io.replicatedlog.rulebook;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class RuleTest {

    @ParameterizedTest
    @ValueSource(
            strings = {
                "hold *",
                "protect audit-*",
                "keep forever",
                "expire a 6mo",
                "retention 30d",
                "retention-bytes 4096",
                "revoke Zoë \"#1\" x"
            })
    void shouldReadItsOwnTextAmongAnySpaces(String text) {
        assertThat(Rule.parse(" " + text.replaceFirst(" ", " \t ") + "\r\n")).hasToString(text);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ''                                   | a rule is one of: hold STREAMS, protect STREAMS, keep AGE
            Hold a                               | a rule is one of
            hold                                 | write it as hold STREAMS
            hold a b                             | write it as hold STREAMS
            hold a*b                             | STREAMS is a name
            hold failed:*                        | erased with the entries that they copy
            expire a                             | write it as expire STREAMS AGE
            expire a=1d                          | write it as expire STREAMS AGE
            expire * 1d                          | a prefix that is not empty
            expire a 6m                          | m means minutes
            expire a 90                          | a number and a unit
            keep 0s                              | above zero
            retention forever                    | a number and a unit
            retention-bytes 4095                 | from 4096
            retention-bytes 50GB                 | a whole number
            retention-bytes 99999999999999999999 | a whole number
            revoke                               | the id or the name of a token
            """)
    void shouldNameTheCauseOfAMalformedRule(String text, String cause) {
        assertThatThrownBy(() -> Rule.parse(text))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(cause);
    }

    @Test
    void shouldStoreOnlyShortLines() {
        for (String text : List.of("a\nb", "\u001b[2J", "\ud800", "é".repeat(129))) {
            assertThatThrownBy(() -> RuleChange.requireReason(text)).hasMessageContaining("one line");
            assertThat(Rule.revoking(text)).isEmpty();
        }
    }

    /** Logs and archives have these texts for good. */
    @Test
    void shouldReadTheStoredForms() {
        RuleBook book = RuleBook.EMPTY;
        List<String> messages = List.of(
                "{\"copy\":[{\"offset\":3,\"timestamp\":7,\"by\":\"ada\",\"add\":[\"keep 7y\"],\"setting\":true}]}",
                "{\"add\":[\"hold a\",\"hold b\"],\"reason\":\"case \\\"4711\\\"\"}",
                "{\"remove\":[\"hold a\"],\"waits\":true}",
                "{\"remove\":[\"hold b\"],\"waits\":true}",
                "{\"cancel\":[13],\"reason\":\"a mistake\"}",
                "{\"add\":[\"expire c 1d\"],\"waits\":true,\"cancel\":[9]}",
                "{\"apply\":[12]}");
        for (String message : messages) {
            assertThat(RulesEntry.parse(message).message()).isEqualTo(message);
            book = book.after(10 + messages.indexOf(message), RulesEntry.parse(message));
        }

        RuleBook noted = RulesFile.parse(new RulesFile(new UUID(1, 1), 17, 2, book).text())
                .orElseThrow()
                .book();
        assertThat(noted.rules()).map(one -> one.rule().toString()).containsExactly("keep 7y", "hold b");
        assertThat(noted.waiting()).map(RuleChange.Logged::offset).containsExactly(15L);
        assertThat(noted.neededFrom()).isEqualTo(10);
    }
}
