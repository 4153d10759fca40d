package io.replicatedlog.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.client.Bookmark;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tables contain these values, and the mirror's wait function reads the forks in them. */
class LastEntryColumnTest {

    private final LastEntryColumn column = new LastEntryColumn();

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            c start          | 18/c
            c 17@3           | 18/c;17@3
            5/a,12/b c 17@3  | 18/c;17@3;5/a,12/b
            5/a c start      | 18/c;start;5/a
            """)
    void shouldKeepTheLastEntryAndTheForks(String stored, String bookmark) {
        assertThat(column.read(new Bookmark("c", 18), stored).text()).isEqualTo(bookmark);
        assertThat(LastEntryColumn.value(Bookmark.parse(bookmark))).isEqualTo(stored);
    }

    @Test
    void shouldIgnoreTheValueOfAnotherLog() {
        assertThat(column.read(new Bookmark("c", 18), "5/c b 17@3").text()).isEqualTo("18/c");
    }
}
