package io.replicatedlog.reading;

import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.identity.Epoch;
import io.replicatedlog.identity.Identity;
import io.replicatedlog.identity.Lineage;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Pattern;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PlaceTest {

    /** The node has the log C, which was restored from B at 150. B was restored from A at 100. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            999/C                   | continues
            100/A                   | continues
            0/A                     | continues
            101/A                   | lost 100 101
            150/B                   | continues
            100/A,170/B             | lost 150 170
            120/A,100/D             | continues
            120/A,130/D             | lost 100 130
            80/A,90/D               | lost 80 90
            0/D                     | unrelated
            100/A,150/B,200/C,120/D | wrong log
            """)
    void shouldCompareAPlaceWithTheLog(String place, String expected) {
        Identity node = Identity.create(new UUID(1, 1))
                .following(
                        new Epoch(UUID.fromString(ids("C")), 7), Optional.empty(), Optional.empty(), Optional.empty())
                .descending(Lineage.parse(ids("100/A,150/B")));

        String found = switch (Place.parse(ids(place)).refusalBy(node).orElse(null)) {
            case null -> "continues";
            case OtherLogException other ->
                other.lost()
                        .map(lost -> "lost " + lost.from() + " " + lost.before())
                        .orElse("unrelated");
            case WrongLogException _ -> "wrong log";
            default -> "another refusal";
        };

        assertThat(found).isEqualTo(expected);
        assertThat(Place.parse(ids(place))).hasToString(ids(place));
    }

    private static String ids(String text) {
        return Pattern.compile("[A-D]")
                .matcher(text)
                .replaceAll(letter -> new UUID(0, letter.group().charAt(0)).toString());
    }
}
