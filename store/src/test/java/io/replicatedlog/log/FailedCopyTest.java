package io.replicatedlog.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FailedCopyTest {

    private static final String FIRST = recordOf("customer-1", 3, "a $1 secret");

    @Test
    void shouldNameEachEntryThatARecordOfRecordsCopies() {
        assertThat(copies(recordOf("failed:b", 8, recordOf("failed:a", 5, FIRST))))
                .containsExactly(
                        new FailedCopy(100, 8, "failed:b"),
                        new FailedCopy(100, 5, "failed:a"),
                        new FailedCopy(100, 3, "customer-1"));
    }

    /** As the JSON libraries of Python, .NET and a pretty printer write it. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "{\\\"stream\\\": \\\"customer-1\\\", \\\"offset\\\": 3}",
                "{\\u0022stream\\u0022:\\u0022customer-1\\u0022,\\u0022offset\\u0022:3}",
                "{\\r\\n\\t\\\"stream\\\": \\\"customer-1\\\",\\n\\\"offset\\\": 3\\n}"
            })
    void shouldReadTheInnerRecordHoweverItIsEscaped(String message) {
        assertThat(copies("{\"stream\": \"failed:a\", \"offset\": 5, \"message\": \"" + message + "\"}"))
                .contains(new FailedCopy(100, 3, "customer-1"));
    }

    @Test
    void shouldNotTakeAUsersMessageForARecord() {
        assertThat(copies(recordOf("orders", 5, FIRST))).containsExactly(new FailedCopy(100, 5, "orders"));
    }

    @Test
    void shouldIgnoreARecordOfALaterEntry() {
        assertThat(copies(recordOf("orders", 100, "m"))).isEmpty();
        assertThat(copies(recordOf("failed:a", 3, FIRST))).containsExactly(new FailedCopy(100, 3, "failed:a"));
    }

    private static List<FailedCopy> copies(String record) {
        return FailedCopy.allOf(new Entry(100, 1, 0, 0, "", "failed:last", RecordFormat.UNKNOWN_PREVIOUS, record));
    }

    /** Its error quotes the start of a message. */
    private static String recordOf(String stream, long offset, String message) {
        return "{\"stream\":\"%s\",\"offset\":%d,\"attempts\":1,\"error\":%s,\"message\":%s}"
                .formatted(stream, offset, quoted("400: {\"a\":1,\"message\":\"no\"},"), quoted(message));
    }

    private static String quoted(String text) {
        return '"' + text.replace("\\", "\\\\").replace("\"", "\\\"") + '"';
    }
}
