package io.replicatedlog.postgres.messaging;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class EventFieldsTest {

    record Concert(String eventId, String eventTime) {}

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {}                      | {"eventId":"new"}
            {"cents":1.50}          | {"cents":1.50,"eventId":"new"}
            {"eventId":7}           | {"eventId":7}
            {"eventId":null,"n":1}  | {"n":1,"eventId":"new"}
            {"of":{"eventId":"}"}}  | {"of":{"eventId":"}"},"eventId":"new"}
            """)
    void shouldAddOnlyTheFieldsThatAnEventLacks(String message, String expected) {
        assertThat(EventFields.adding(
                        message,
                        EventFields.parse(message).orElseThrow(),
                        Concert.class,
                        Map.of("eventId", "new", "eventTime", "now")))
                .isEqualTo(expected);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "eventId",
                "[1]",
                "{\"id\":1}",
                "{\"eventId\":null}",
                "{\"eventId\":\" \"}",
                "{\"of\":{\"eventId\":1}}",
                "{\"eventId\":1"
            })
    void shouldFindNoId(String message) {
        assertThat(EventFields.valueIn(message, "eventId")).isEmpty();
    }

    @Test
    void shouldPassNoInvalidTraceOn() {
        assertThat(EventFields.traceparentIn("{\"traceparent\":\"00-\\\"-01\"}"))
                .isEmpty();
    }
}
