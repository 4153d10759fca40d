package io.replicatedlog.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import com.fasterxml.jackson.databind.SerializationFeature;
import io.replicatedlog.client.EventClassesTest.Account;
import io.replicatedlog.client.EventClassesTest.Opened;
import jakarta.json.bind.JsonbBuilder;
import jakarta.json.bind.JsonbConfig;
import jakarta.json.bind.annotation.JsonbProperty;
import java.math.BigDecimal;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TimeZone;
import java.util.UUID;
import java.util.logging.Logger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.json.JsonMapper;

/** Events that another mapper, or another version of a class, has written. JSON Binding needs this class to be public. */
@Tag("slow")
public class EventPortabilityTest {
    public record Line(long unitCents, String imageURL) {
        public Line {
            Objects.requireNonNull(imageURL);
        }
    }

    public record Sold(
            long totalCents,
            boolean inFull,
            Object anyNote,
            Line firstLine,
            List<Line> allLines,
            Map<String, Line> byName) {}

    public static class Priced {
        public String currencyCode = "EUR";
    }

    public record Differing(byte[] bytes, List<Duration> waits, Date date, OffsetDateTime time) {}

    public record Common(
            BigDecimal sum,
            UUID id,
            Set<DayOfWeek> days,
            Instant at,
            LocalDate day,
            LocalDateTime local,
            Differing[] nested) {}

    public record Plain(long cents) {}

    public record Boxed(Long cents, String note) {}

    public record Nested(List<Plain> parts) {}

    public record Renamed(
            @JsonProperty("amount") @JsonbProperty("amount") long cents) {}

    public record Aliased(@JsonAlias("amount") long cents) {}

    public static class Mutable {
        public long cents;
        public transient int cached;
    }

    public record Some(
            long cents,

            @JsonProperty("eventId") @JsonbProperty("eventId")
            String id) {}

    public record All(long cents, String eventId, Instant eventTime, String traceparent) {}

    public record Annotated(
            @JsonAlias("total_cents") long totalCents,
            @JsonIgnore String secretNote,
            String userName,
            String username) {}

    private static ObjectMapper jackson2() {
        return new ObjectMapper()
                .findAndRegisterModules()
                .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
                .disable(SerializationFeature.WRITE_DATES_AS_TIMESTAMPS);
    }

    static Stream<Object> defaults() {
        return Stream.of(
                DefaultMappers.FOR_CLASS.get(Plain.class), jackson2(), new JsonMapper(), JsonbBuilder.create());
    }

    static Stream<Object> strict() {
        return Stream.of(
                jackson2().enable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES),
                jackson2()
                        .enable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
                        .setPropertyNamingStrategy(PropertyNamingStrategies.SNAKE_CASE),
                JsonMapper.builder()
                        .enable(tools.jackson.databind.DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
                        .build(),
                JsonbBuilder.create(new JsonbConfig().setProperty("jsonb.fail-on-unknown-properties", true)));
    }

    static Stream<Object> namings() {
        ObjectMapper own = jackson2().setPropertyNamingStrategy(PropertyNamingStrategies.SNAKE_CASE);
        return Stream.concat(
                Stream.concat(defaults(), strict()),
                Stream.of(
                        new EventMapper(own::writeValueAsString, own::readValue),
                        jackson2().setPropertyNamingStrategy(PropertyNamingStrategies.KEBAB_CASE),
                        jackson2().setPropertyNamingStrategy(PropertyNamingStrategies.UPPER_CAMEL_CASE),
                        JsonMapper.builder()
                                .propertyNamingStrategy(
                                        tools.jackson.databind.PropertyNamingStrategies.UPPER_SNAKE_CASE)
                                .build(),
                        JsonbBuilder.create(
                                new JsonbConfig().withPropertyNamingStrategy("LOWER_CASE_WITH_UNDERSCORES"))));
    }

    private static <E> Events<E> events(Class<E> type, Object mapper) {
        EventMapper found = EventMapper.among(wanted -> Optional.of(mapper).filter(wanted::isInstance), type);
        return new Events<>(null, null, null, new EventClasses<>(type, () -> found), any -> false);
    }

    private static <E> E read(Class<E> type, Object mapper, String json) {
        return events(type, mapper).toEvent(json.replace('\'', '"')).orElseThrow();
    }

    @ParameterizedTest
    @MethodSource("namings")
    void shouldReadEveryNamingStrategy(Object mapper) {
        Line line = new Line(3, "a.png");
        Sold sold = new Sold(1200, true, "note", line, List.of(line), Map.of("unit_cents", line));
        Events<Sold> reader = events(Sold.class, mapper);

        namings()
                .forEach(writer -> assertThat(
                                reader.toEvent(events(Sold.class, writer).toMessage(sold)))
                        .contains(sold));
        assertThat(read(Priced.class, mapper, "{'type':'priced','currency.code':'CHF'}").currencyCode)
                .isEqualTo("CHF");
        assertThat(read(Account.class, mapper, "{'type':'opened','CENTS':4}")).isEqualTo(new Opened(4));
    }

    @Test
    void shouldPassOnASuitableMessageUnchangedAndOnce() {
        ObjectMapper jackson = jackson2();
        List<String> calls = new ArrayList<>();
        Events<Annotated> events = events(Annotated.class, new EventMapper(null, (json, type) -> {
            calls.add(json);
            return jackson.readValue(json, type);
        }));
        String message =
                "{ 'type':'annotated','total_cents':5,'secret_note':'x','username':'a','user_name':'b','more':1}"
                        .replace('\'', '"');
        events.toEvent(message);
        calls.clear();

        assertThat(events.toEvent(message)).contains(new Annotated(5, null, null, "a"));
        assertThat(calls).containsExactly(message);
        assertThat(read(Plain.class, jackson, "{'type':'plain','cents':1,'Cents':2}"))
                .isEqualTo(new Plain(1));
    }

    @ParameterizedTest
    @MethodSource({"defaults", "strict"})
    void shouldInventNoNumber(Object mapper) {
        for (String fields : List.of("'amount':1900", "'cents':19.99", "'cents':null", "'eventId':'e'")) {
            assertUnreadable(Plain.class, mapper, "{'type':'plain'," + fields + "}");
            assertUnreadable(Some.class, mapper, "{'type':'some'," + fields + "}");
            assertUnreadable(Mutable.class, mapper, "{'type':'mutable'," + fields + "}");
            assertUnreadable(Account.class, mapper, "{'type':'opened'," + fields + "}");
            assertUnreadable(Nested.class, mapper, "{'type':'nested','parts':[{'cents':1},{" + fields + "}]}");
        }
        assertUnreadable(Boxed.class, mapper, "{'type':'boxed','cents':19.99}");
        assertUnreadable(Renamed.class, mapper, "{'type':'renamed'}");
        assertUnreadable(Renamed.class, mapper, "{'type':'renamed','amount':19.99}");
        assertUnreadable(Plain.class, mapper, "{'type':'plain','cents':9223372036854775808}");
        assertThatThrownBy(() -> read(Plain.class, mapper, "{'type':'plain'}"))
                .hasMessageContaining("field cents of Plain. If it may be absent, give it a boxed type");
    }

    private static void assertUnreadable(Class<?> type, Object mapper, String json) {
        assertThatThrownBy(() -> read(type, mapper, json), "%s", json).isInstanceOf(UnreadableEventException.class);
    }

    @ParameterizedTest
    @MethodSource({"defaults", "strict"})
    void shouldReadAZeroAndAnAbsentBoxedField(Object mapper) {
        assertThat(read(Plain.class, mapper, "{'type':'plain','cents':0}")).isEqualTo(new Plain(0));
        assertThat(read(Renamed.class, mapper, "{'type':'renamed','amount':0}")).isEqualTo(new Renamed(0));
        assertThat(read(Boxed.class, mapper, "{'type':'boxed'}")).isEqualTo(new Boxed(null, null));
        assertThat(read(Mutable.class, mapper, "{'type':'mutable','cents':3}").cents)
                .isEqualTo(3);
    }

    static Stream<Object> jacksons() {
        return Stream.of(jackson2(), new JsonMapper());
    }

    @ParameterizedTest
    @MethodSource("jacksons")
    void shouldNotMissAnAliasedPrimitive(Object mapper) {
        assertThat(read(Aliased.class, mapper, "{'type':'aliased','amount':1900}"))
                .isEqualTo(new Aliased(1900));
    }

    @ParameterizedTest
    @MethodSource({"defaults", "strict"})
    void shouldReadThePortableTypesOfEveryMapper(Object mapper) {
        OffsetDateTime time = OffsetDateTime.parse("2024-01-01T10:00+02:00");
        Differing[] nested = {
            new Differing(
                    new byte[] {1, -2},
                    List.of(Duration.ofMillis(-1500), Duration.ofNanos(1)),
                    new Date(1_700_000_000_123L),
                    time),
            new Differing(
                    new byte[0], List.of(Duration.ZERO, Duration.ofDays(2), Duration.ofMillis(-500)), new Date(0), time)
        };
        Common event = new Common(
                new BigDecimal("12.50"),
                new UUID(1, 2),
                Set.of(DayOfWeek.MONDAY),
                time.toInstant(),
                time.toLocalDate(),
                time.toLocalDateTime(),
                nested);

        defaults()
                .forEach(writer -> assertThat(read(
                                Common.class,
                                mapper,
                                events(Common.class, writer).toMessage(event)))
                        .usingRecursiveComparison()
                        .isEqualTo(event));
    }

    @Test
    void shouldKeepTheTimeZoneThatTheApplicationChose() {
        ObjectMapper mapper = jackson2().setTimeZone(TimeZone.getTimeZone("GMT+5"));

        assertThat(read(Differing.class, mapper, "{'type':'differing','time':'2024-01-01T10:00:00Z'}")
                        .time())
                .hasToString("2024-01-01T15:00+05:00");
    }

    @ParameterizedTest
    @MethodSource("strict")
    void shouldDropOnlyUndeclaredFieldsOfTheOutbox(Object mapper) {
        String added = "'eventId':'e','eventTime':'1970-01-01T00:00:00Z','traceparent':'t'}";

        assertThat(read(Plain.class, mapper, "{'type':'plain','cents':1," + added))
                .isEqualTo(new Plain(1));
        assertThat(read(Some.class, mapper, "{'type':'some','cents':1," + added))
                .isEqualTo(new Some(1, "e"));
        assertThat(read(All.class, mapper, "{'type':'all','cents':1," + added))
                .isEqualTo(new All(1, "e", Instant.EPOCH, "t"));
        assertThat(read(Account.class, mapper, "{'type':'opened','cents':1," + added))
                .isEqualTo(new Opened(1));
        assertThat(read(Priced.class, mapper, "{'type':'priced'," + added).currencyCode)
                .isEqualTo("EUR");
        assertThatThrownBy(() -> read(Priced.class, mapper, "{'type':'priced','surplus':1," + added))
                .hasStackTraceContaining("surplus");
        assertThatThrownBy(() -> read(All.class, mapper, "{'type':'all','cents':1,'eventTime':'soon'}"))
                .hasStackTraceContaining("soon");
    }

    @Test
    void shouldLogEachTypeThatTheWildcardSkipsOnceAndWithinLimits() {
        Events<Plain> events = events(Plain.class, jackson2()).ignoring("named", "*");
        List<String> lines = new ArrayList<>();
        Logger logger = Logger.getLogger(Events.class.getName());
        logger.setFilter(line -> !lines.add(line.getMessage()));
        try {
            Stream.concat(
                            Stream.of("named", "old", "old", "a\\nb" + "c".repeat(5000)),
                            IntStream.range(0, 2000).boxed())
                    .forEach(type -> assertThat(events.toEvent("{\"type\":\"" + type + "\"}"))
                            .isEmpty());
        } finally {
            logger.setFilter(null);
        }

        assertThat(lines).hasSize(1000);
        assertThat(lines.get(0)).contains("\"old\"", "@EventType");
        assertThat(lines.get(1)).contains("a?bc").hasSizeLessThan(500);
        assertThat(lines.get(999)).endsWith("Further types are not logged");
    }
}
