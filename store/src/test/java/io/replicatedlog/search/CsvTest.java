package io.replicatedlog.search;

import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.log.Entry;
import java.time.ZoneId;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code SearchIT} opens such cells in a spreadsheet program. */
class CsvTest {

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            Zoë                  | "Zoë"
            a "b", c; d          | "a ""b"", c; d"
            1.10                 | "=""1.10""\"
            -12.51               | "=""-12.51""\"
            -12                  | -12
            -0                   | "=""-0""\"
            99999999999          | 99999999999
            100000000000         | "=""100000000000""\"
            59.699999999999996   | "=""59.699999999999996""\"
            -1e-05               | "=""-1e-05""\"
            1e5                  | "=""1e5""\"
            1700000000.123456    | "=""1700000000.123456""\"
            007                  | "=""007""\"
            +49 30 1234          | "=""+49 30 1234""\"
            $5                   | "=""$5""\"
            2026-11-03           | 2026-11-03
            2026-11-03 25:00:00  | "=""2026-11-03 25:00:00""\"
            Mon Mar 2 2026       | "=""Mon Mar 2 2026""\"
            1. März              | "=""1. März""\"
            SEPT2                | "=""SEPT2""\"
            5 pm                 | "=""5 pm""\"
            true                 | "=""true""\"
            order-17             | "order-17"
            May                  | "May"
            Mar 1"&A1&"          | "Mar 1""&A1&""\"
            =1+1                 | "'=1+1"
            ` @SUM(A1)`          | "' @SUM(A1)"
            -2+cmd               | "'-2+cmd"
            ＝1+1                | "'＝1+1"
            1\u202E23            | "1\\u202e23"
            """)
    void shouldWriteACellThatStaysWhatItIs(String text, String cell) {
        assertThat(Csv.DECIMAL_POINT.row(cells(text))).isEqualTo(cell);
    }

    @Test
    void shouldKeepMoreDigitsThanAFormulaCanHave() {
        assertThat(Csv.DECIMAL_POINT.row(cells("7".repeat(300)))).isEqualTo("\"'" + "7".repeat(300) + '"');
    }

    @Test
    void shouldUseSemicolonsWithADecimalComma() {
        assertThat(Csv.DECIMAL_COMMA.row(cells("12", "", "1,5", "a\nb"))).isEqualTo("12;;\"=\"\"1,5\"\"\";\"a\nb\"");
        assertThat(Csv.DECIMAL_COMMA.row(List.of(new Cell("12.50", true, 5)))).isEqualTo("12,50");
    }

    @Test
    void shouldSayThatACellIsCut() {
        assertThat(Csv.DECIMAL_POINT.row(cells("x" + "😀".repeat(20_000))))
                .hasSizeLessThan(32_767)
                .endsWith("😀 (cut; 40001 characters in all)\"");
    }

    @Test
    void shouldHaveAColumnForEachField() {
        EntryColumns columns =
                new EntryColumns(List.of("total", "who", "items.sku", "none", "*"), ZoneId.of("Europe/Berlin"));
        String message =
                "{\"total\":12.50,\"who\":{\"id\":7,\"name\":\"Zo\\u00eb\"},\"items\":[{\"sku\":1},{\"sku\":2}]}";
        Entry entry = new Entry(4, 1, 0, 0, "", "order-1", -1, message, Entry.Kind.MESSAGE, "payments");

        assertThat(columns.headings())
                .map(Cell::text)
                .containsExactly(
                        "offset",
                        "time (Europe/Berlin)",
                        "stream",
                        "writer",
                        "total",
                        "who",
                        "items.sku",
                        "none",
                        "message");
        assertThat(columns.cells(entry))
                .map(Cell::text)
                .containsExactly(
                        "4",
                        "1970-01-01 01:00:00",
                        "order-1",
                        "payments",
                        "12.50",
                        "id: 7 | name: Zoë",
                        "1 | 2",
                        "",
                        message);
        assertThat(columns.cells(entry.erased()).subList(3, 9)).map(Cell::text).containsOnly("", EntryColumns.ERASED);
    }

    @ParameterizedTest
    @CsvSource({
        "1.10, true",
        "\"1.10\", false",
        "-1e-05, true",
        "1700000000.123456, true",
        "1e5, true",
        "-1.25E7, true",
        "1e+21, true",
        "123456789012.34567, true",
        "[1e5], true",
        "123456789012, false",
        "12345678901234567890.0, false",
        "1e999999999, false",
        "\"1e5\", false"
    })
    void shouldKeepAComputedNumberOfJsonANumber(String json, boolean isNumber) {
        Entry entry = new Entry(4, 1, 0, 0, "", "", -1, "{\"n\":" + json + "}", Entry.Kind.MESSAGE, "");
        String text = json.replaceAll("[\\[\\]\"]", "");

        assertThat(Csv.DECIMAL_POINT.row(new EntryColumns(List.of("n"), ZoneId.of("UTC")).cells(entry)))
                .endsWith(isNumber ? "," + text : ",\"=\"\"" + text + "\"\"\"");
    }

    @Test
    void shouldKeepABooleanOfJsonABoolean() {
        Entry entry = new Entry(4, 1, 0, 0, "", "", -1, "{\"a\":true,\"b\":\"true\"}", Entry.Kind.MESSAGE, "");

        assertThat(Csv.DECIMAL_POINT.row(new EntryColumns(List.of("a", "b"), ZoneId.of("UTC")).cells(entry)))
                .endsWith(",\"true\",\"=\"\"true\"\"\"");
    }

    private static List<Cell> cells(String... texts) {
        return Stream.of(texts).map(Cell::of).toList();
    }
}
