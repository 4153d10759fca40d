package io.replicatedlog.access;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.syntax.StreamPattern;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class RightsTest {

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            log-reader:order-*                     | order-17          | true  | false
            log-reader:order-*                     | order-            | true  | false
            log-reader:order-*                     | order             | false | false
            log-reader:order-*                     | Order-17          | false | false
            log-reader:order-*                     | ''                | false | false
            log-writer:payments                    | payments          | false | true
            log-writer:payments                    | payments2         | false | false
            log-writer:a* log-writer:ab-* log-writer:b | ac            | false | true
            log-writer:ab-* log-writer:a*          | ac                | false | true
            log-writer:*                           | anything          | false | true
            log-writer:*                           | ''                | false | false
            log-writer:* log-reader:*              | consumer:billing  | false | false
            log-writer:consumer* log-reader:f*     | consumer:billing  | false | false
            log-writer:failed* log-reader:f*       | failed:billing    | false | false
            log-writer:c* log-reader:consumer:*    | consumer:billing  | true  | false
            log-writer:consumer:billing            | consumer:billing  | false | true
            log-consumer:billing                   | consumer:billing  | true  | true
            log-consumer:billing                   | failed:billing    | true  | true
            log-consumer:billing                   | consumer:billing2 | false | false
            log-consumer:billing                   | billing           | false | false
            log-consumer:*                         | order-17          | false | false
            log-reader:log*                        | log:erasures      | false | false
            log-reader:log*                        | login-7           | true  | false
            log-reader:l* log-reader:log:*         | log:erasures      | true  | false
            log-reader:*                           | log:trims         | true  | false
            log-backup                             | order-17          | false | false
            log-reader                             | ''                | true  | false
            log-writer                             | consumer:billing  | false | true
            log-admin                              | ''                | true  | true
            """)
    void shouldAllowOnlyTheStreamsOfItsRoles(String roles, String stream, boolean reads, boolean writes) {
        Rights rights = rights(roles);

        assertThat(List.of(rights.reads(stream), rights.writes(stream), rights.expects(stream)))
                .containsExactly(reads, writes, reads || writes);
        assertThat(rights.malformed()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            log-reader:order-*                                       | order-    |
            log-reader:order-*                                       | order-1   |
            log-reader:order-*                                       | order     | order
            log-reader:order-*                                       | ''        | ''
            log-reader:order-17                                      | order-17  | order-17
            log-reader:log*                                          | log       | log:erasures
            log-reader:log*                                          | login     |
            log-reader:c*                                            | cu        |
            log-reader:c*                                            | c         | consumer:
            log-reader:* log-reader:consumer:*                       | ''        | failed:
            log-reader:* log-consumer:*                              | ''        |
            log-consumer:billing                                     | consumer: | consumer:
            log-writer                                               | order-    | order-
            log-reader                                               | ''        |
            """)
    void shouldAllowAPrefixOnlyIfItMayReadAllOfItsStreams(String roles, String prefix, String unreadable) {
        assertThat(rights(roles).unreadable(prefix)).isEqualTo(Optional.ofNullable(unreadable));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "log-writer:",
                "log-writer:**",
                "log-writer:*-eu",
                "log-writer:a*b*",
                "log-writer: a",
                "log-writer:a,b",
                "log-writer:\u043erder-*",
                "log-writer:a\n",
                "log-writer ",
                "log-writer*",
                "log-writers:a",
                "log-consumer",
                "log-admin:a",
                "log-backup:*"
            })
    void shouldGrantNothingForAMalformedRole(String role) {
        Rights rights = new Rights(Set.of(role));

        assertThat(rights.hasAnyRole()).isFalse();
        assertThat(rights.malformed()).containsExactly(role);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            customer-1   | customer-1       | true
            customer-1   | customer-1*      | false
            customer-1   | customer-12      | false
            customer-1*  | customer-1       | true
            customer-1*  | customer-1*      | true
            customer-1*  | customer-12*     | true
            customer-1*  | customer-*       | false
            customer-1*  | customer-2       | false
            customer-1*  | ''               | false
            *            | ''               | false
            *            | consumer:billing | false
            c*           | consumer:*       | false
            consumer:*   | consumer:b*      | true
            """)
    void shouldAllowAPatternOnlyIfTheRoleCoversAllOfItsStreams(String granted, String wanted, boolean isAllowed) {
        StreamPattern pattern = StreamPattern.of(wanted);

        assertThat(rights("log-eraser:" + granted).erases(wanted)).isEqualTo(isAllowed);
        assertThat(rights("log-reader:" + granted).readsAll(pattern)).isEqualTo(isAllowed);
        assertThat(rights("log-reader:" + granted + " log-writer log-trimmer log-backup")
                        .erases(wanted))
                .isFalse();
        assertThat(rights("log-eraser:" + granted + " log-writer").readsAll(pattern))
                .isFalse();
        assertThat(List.of(rights("log-eraser"), rights("log-admin"))).allMatch(rights -> rights.erases(wanted));
        assertThat(rights("log-reader").readsAll(pattern)).isTrue();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            log-reader              | true  | false | false | *
            log-reader:a            | true  | false | false | a
            log-reader:b* log-reader:a log-reader:bc* | true | false | false | a b*
            log-reader:consumer:*   | true  | false | false | consumer:*
            log-writer              | false | true  | false | ''
            log-writer:a*           | false | true  | false | ''
            log-consumer:a          | true  | true  | false | consumer:a failed:a
            log-eraser              | false | false | true  | ''
            log-eraser:a            | false | false | true  | ''
            log-trimmer             | false | false | false | ''
            log-backup              | false | false | false | ''
            log-admin               | true  | true  | true  | *
            """)
    void shouldGrantOnlyTheKindOfARole(String roles, boolean reads, boolean writes, boolean erases, String readable) {
        Rights rights = rights(roles);

        assertThat(List.of(rights.readsSome(), rights.writesSome(), rights.erasesSome(), rights.hasAnyRole()))
                .containsExactly(reads, writes, erases, true);
        assertThat(rights.readablePatterns().stream()
                        .map(StreamPattern::toString)
                        .collect(joining(" ")))
                .isEqualTo(readable);
        for (String role : List.of(Rights.TRIMMER, Rights.BACKUP, Rights.ADMIN)) {
            assertThat(rights.has(role)).as(role).isEqualTo(role.equals(roles) || Rights.ADMIN.equals(roles));
        }
    }

    private static Rights rights(String roles) {
        return new Rights(new LinkedHashSet<>(List.of(roles.split(" "))));
    }
}
