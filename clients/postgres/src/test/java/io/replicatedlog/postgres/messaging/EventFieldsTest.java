package io.replicatedlog.postgres.messaging;

import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.client.EventMapper;
import io.replicatedlog.client.LogClient;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class EventFieldsTest {

    record Concert(String eventId, String eventTime, String type) {}

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {}                      | {"eventId":"new"}
            {"cents":1.50}          | {"cents":1.50,"eventId":"new"}
            {"eventId":7}           | {"eventId":7}
            {"event_id":"a"}        | {"event_id":"a","eventId":"a"}
            {"event_id":null}       | {"eventId":"new","event_id":"new"}
            {"eventId":""}          | {"eventId":"new"}
            {"eventId":null,"n":1}  | {"n":1,"eventId":"new"}
            {"of":{"eventId":"}"}}  | {"of":{"eventId":"}"},"eventId":"new"}
            """)
    void shouldAddOnlyTheFieldsThatAnEventLacks(String message, String expected) {
        UUID id = new UUID(1, 1);
        Concert concert = new Concert(null, null, null);
        try (LogClient log = LogClient.builder("http://127.0.0.1:1")
                .mappers(any -> new EventMapper(event -> message, (json, type) -> concert))
                .build()) {
            assertThat(new OutgoingEvent(log.events(Concert.class), concert)
                            .with(id, List.of(), Map.of("eventTime", "now")))
                    .isEqualTo(expected.replace("new", id.toString()));
        }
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
