package io.replicatedlog.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BookmarkTest {

    @Test
    void shouldParseItsText() {
        String log = UUID.randomUUID().toString();

        assertThat(List.of(Bookmark.START, new Bookmark(log, -1), new Bookmark(log, 0), new Bookmark("", 17)))
                .allSatisfy(one -> assertThat(Bookmark.parse(one + "\r\n")).isEqualTo(one));
        assertThat(new Bookmark(log, 17)).hasToString("17/" + log);
    }

    @Test
    void shouldContinueAfterAStoredPosition() {
        assertThat(Bookmark.parse(new Position(17, 3).toString())).isEqualTo(new Bookmark("", 18));
        assertThat(Bookmark.parse(Position.START.toString())).isEqualTo(Bookmark.START);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "-1",
                "17/",
                "17/a b",
                "17/a/b",
                "17@",
                "18/a;",
                "18/a;17",
                ";17@3",
                "/a",
                "99999999999999999999"
            })
    void shouldRejectInvalidText(String text) {
        assertThatThrownBy(() -> Bookmark.parse(text))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageStartingWith("Invalid");
    }

    @Test
    void shouldKeepItsLastEntryOnlyInTheTextToStore() {
        Bookmark plain = new Bookmark("log", 18);
        Bookmark witness = plain.withLastEntry(new Position(17, 3));

        assertThat(witness.text()).isEqualTo("18/log;17@3");
        assertThat(witness).hasToString("18/log");
        assertThat(plain.text()).isEqualTo("18/log");
        Bookmark parsed = Bookmark.parse(witness.text() + "\r\n");
        assertThat(parsed).isEqualTo(plain);
        assertThat(parsed.lastEntry()).isEqualTo(new Position(17, 3));
        assertThat(Bookmark.parse("18/log").lastEntry()).isEqualTo(Position.START);
    }
}
