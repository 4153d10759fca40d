package io.replicatedlog.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import jakarta.json.bind.Jsonb;
import jakarta.json.bind.JsonbBuilder;
import jakarta.json.bind.JsonbConfig;
import jakarta.json.bind.annotation.JsonbSubtype;
import jakarta.json.bind.annotation.JsonbTypeInfo;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.json.JsonMapper;

/** Typed events with each library. JSON Binding needs this class to be public. */
public class EventClassesTest {
    public sealed interface Order {}

    public record Paid(long cents) implements Order {}

    @EventType(value = "sent", formerly = "shipped")
    public record Shipped() implements Order {}

    public record Labelled(String type) implements Order {}

    record Hidden(long cents) {}

    @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "type")
    @JsonSubTypes(@JsonSubTypes.Type(value = Opened.class, name = "opened"))
    @JsonbTypeInfo(key = "type", value = @JsonbSubtype(alias = "opened", type = Opened.class))
    public sealed interface Account {}

    public record Opened(long cents) implements Account {}

    @JsonTypeInfo(use = JsonTypeInfo.Id.CLASS)
    public record ByClass(long cents) {}

    static Stream<Object> mappers() {
        return Stream.of(
                DefaultMappers.FOR_CLASS.get(Order.class),
                new ObjectMapper(),
                new ObjectMapper()
                        .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
                        .enable(SerializationFeature.INDENT_OUTPUT),
                JsonMapper.builder()
                        .enable(tools.jackson.databind.DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
                        .build(),
                JsonbBuilder.create(),
                JsonbBuilder.create(new JsonbConfig().setProperty("jsonb.fail-on-unknown-properties", true)));
    }

    private static <E> Events<E> events(Class<E> type, Object mapper) {
        EventMapper found = EventMapper.among(wanted -> Optional.of(mapper).filter(wanted::isInstance), type);
        return new Events<>(null, null, null, new EventClasses<>(type, () -> found), any -> false);
    }

    private static <E> void assertConverts(Events<E> events, E event, String json) {
        assertThat(events.toMessage(event)).isEqualToIgnoringWhitespace(json(json));
        assertThat(events.toEvent(json(json))).contains(event);
    }

    private static String json(String text) {
        return text.replace('\'', '"');
    }

    @ParameterizedTest
    @MethodSource("mappers")
    void shouldWriteTheTypeOnceAndReadIt(Object mapper) {
        assertConverts(events(Order.class, mapper), new Paid(12), "{'type':'paid','cents':12}");
        assertConverts(events(Order.class, mapper), new Shipped(), "{'type':'sent'}");
        assertConverts(events(Account.class, mapper), new Opened(12), "{'type':'opened','cents':12}");
        assertThat(events(Labelled.class, mapper).toEvent(json("{'type':'any'}")))
                .contains(new Labelled("any"));
        assertThat(events(Order.class, mapper).toEvent(json("{'type':'shipped'}")))
                .contains(new Shipped());
        assertThat(events(Account.class, mapper).toEvent(json("{'cents':1,'type':'opened'}")))
                .contains(new Opened(1));
    }

    @ParameterizedTest
    @MethodSource("mappers")
    void shouldLoseNoMemberOfARecordThatIsNotPublic(Object mapper) {
        Events<Hidden> events = events(Hidden.class, mapper);
        if (mapper instanceof Jsonb) {
            assertThatThrownBy(() -> events.toMessage(new Hidden(1))).hasMessageContaining("needs a public class");
        } else {
            assertConverts(events, new Hidden(1), "{'type':'hidden','cents':1}");
        }
    }

    @ParameterizedTest
    @MethodSource("mappers")
    void shouldSkipOnlyAnIgnoredType(Object mapper) {
        Events<Order> events = events(Order.class, mapper).ignoring("noted", "paid");

        assertThat(events.toEvent(json("{'type':'noted'}"))).isEmpty();
        assertThat(List.of(
                        "paid",
                        "[]",
                        "{}",
                        "{'type':1}",
                        "{'type':'paid','cents':'x'}",
                        "{'type':'" + Opened.class.getName() + "','cents':1}"))
                .allSatisfy(message -> assertThatThrownBy(() -> events.toEvent(json(message)))
                        .isInstanceOf(UnreadableEventException.class));
    }

    @ParameterizedTest
    @MethodSource("mappers")
    void shouldBlameTheWrongMemberAndNotTheType(Object mapper) {
        assertThatThrownBy(() -> events(Account.class, mapper).toEvent(json("{'type':'opened','cents':'plenty'}")))
                .hasStackTraceContaining("plenty");
    }

    @Test
    void shouldLetNoAnnotationChooseAForeignClass() {
        String message = json("{'type':'byClass','@class':'" + Paid.class.getName() + "','cents':1}");

        assertThatThrownBy(() -> events(ByClass.class, new ObjectMapper()).toEvent(message))
                .isInstanceOf(UnreadableEventException.class);
    }

    @Test
    void shouldRefuseEventsThatCouldNotBeReadAgain() {
        assertThatThrownBy(() -> events(Order.class, new ObjectMapper()).toMessage(new Labelled("paid")))
                .hasMessageContaining("Rename that member");
        assertThatThrownBy(() -> events(EventHandler.class, new ObjectMapper()))
                .hasMessageContaining("cannot be an event");
    }
}
