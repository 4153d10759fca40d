package io.replicatedlog.search;

import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Writes rows of CSV (RFC 4180) in which a spreadsheet program runs no formula of a sender, changes no id, and can sum amounts. */
public enum Csv {
    /** For programs that write 12.50. */
    DECIMAL_POINT(",", '.'),
    /** For programs that write 12,50, and so expect semicolons between cells. */
    DECIMAL_COMMA(";", ',');

    /** The start of a file. Without it, Excel assumes another encoding than UTF-8. */
    public static final String BYTE_ORDER_MARK = "\uFEFF";

    public static final String LINE_END = "\r\n";

    /** Excel moves what is beyond 32,767 characters into further cells, which could begin with a formula. */
    static final int MAX_CELL_CHARS = 32_000;

    /** A spreadsheet shows more digits before the point with an exponent, and rounds after 15 digits in all. */
    private static final String SHORT_NUMBER = "(?=.{1,16}$)(0|[1-9][0-9]{0,10})(\\.[0-9]+)?";

    /** With more digits before the point, a text may be an id from a clock, such as 1700000000.123456. */
    private static final String LONG_FRACTION = "(0|[1-9][0-9]{0,8})\\.[0-9]{1,80}";

    /** The numbers of a spreadsheet end at 1e308. */
    private static final String EXPONENT = "[0-2]?[0-9]{1,2}";

    /** As programs print it. Without the sign, a text may be an id in hex, such as 1e5. */
    private static final String SCIENTIFIC = "[1-9](\\.[0-9]{1,80})?[eE][-+]" + EXPONENT;

    /** A number, whatever its type in the message. */
    private static final Pattern NUMBER =
            Pattern.compile("-?(" + String.join("|", SHORT_NUMBER, LONG_FRACTION, SCIENTIFIC) + ")");

    /** A number of JSON with a fraction or an exponent is no id, so a sum matters more than its last digits. */
    private static final Pattern QUANTITY =
            Pattern.compile("(?=.{1,16}[.eE])-?[0-9]{1,15}(\\.[0-9]{1,80})?([eE][-+]?" + EXPONENT + ")?");

    /** A spreadsheet reads these as what they are. */
    private static final Pattern DATE = Pattern.compile("[0-9]{4}-[0-9]{2}-[0-9]{2}( [0-9]{2}:[0-9]{2}:[0-9]{2})?");

    /** Such as 007, 1e5, 1-2 or +49 30 1234, which would become another number or a date. It has no quote, so it is safe in a formula. */
    private static final Pattern LIKE_A_NUMBER = Pattern.compile("(?=.{0,249}[0-9])[-+0-9 .,:/()%eE\\p{Sc}]{1,250}");

    private static final Pattern FORMULA = Pattern.compile("[\\s\\p{Z}\\p{Cf}]*+[-=+@\\uFF1D\\uFF0B\\uFF0D\\uFF20]");

    /** Some programs drop these characters or end the cell there. An override of the direction shows other text than there is. */
    private static final Pattern HIDDEN = Pattern.compile("[\\p{Cc}\\u202A-\\u202E\\u2066-\\u2069&&[^\\t\\r\\n]]");

    private final String separator;
    private final char decimalSign;

    Csv(String separator, char decimalSign) {
        this.separator = separator;
        this.decimalSign = decimalSign;
    }

    /** One row, without its line end. */
    public String row(List<Cell> cells) {
        return cells.stream().map(this::cell).collect(Collectors.joining(separator));
    }

    private String cell(Cell cell) {
        String text = cell.text();
        if (text.isEmpty() || DATE.matcher(text).matches()) {
            return text;
        }
        if (NUMBER.matcher(text).matches()
                || cell.isNumber() && QUANTITY.matcher(text).matches()) {
            return text.replace('.', decimalSign);
        }
        return '"' + asText(text, cell.length()).replace("\"", "\"\"") + '"';
    }

    private static String asText(String text, long length) {
        if (LIKE_A_NUMBER.matcher(text).matches()) {
            return "=\"" + text + '"';
        }
        String shown = HIDDEN.matcher(text.substring(0, Math.min(text.length(), MAX_CELL_CHARS + 1)))
                .replaceAll(hidden -> String.format(
                        Locale.ROOT, "\\\\u%04x", (int) hidden.group().charAt(0)));
        if (shown.length() > MAX_CELL_CHARS) {
            int end = Character.isLowSurrogate(shown.charAt(MAX_CELL_CHARS)) ? MAX_CELL_CHARS - 1 : MAX_CELL_CHARS;
            shown = shown.substring(0, end) + " (cut; " + length + " characters in all)";
        }
        return FORMULA.matcher(shown).lookingAt() ? "'" + shown : shown;
    }
}
