package io.replicatedlog.search;

import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Writes rows of CSV (RFC 4180) in which a spreadsheet program runs no formula of a sender, changes no string, and can sum amounts. */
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

    /** A spreadsheet shows more digits with an exponent. */
    private static final Pattern SHORT_INTEGER = Pattern.compile("0|-?[1-9][0-9]{0,10}");

    /** The numbers of a spreadsheet end at 1e308. */
    private static final String EXPONENT = "[0-2]?[0-9]{1,2}";

    /** A number of JSON with a fraction or an exponent is no id, so a sum matters more than its last digits. */
    private static final Pattern QUANTITY =
            Pattern.compile("(?=.{1,16}[.eE])-?[0-9]{1,15}(\\.[0-9]{1,80})?([eE][-+]?" + EXPONENT + ")?");

    /** A spreadsheet reads these as what they are. */
    private static final Pattern DATE =
            Pattern.compile("[0-9]{4}-[0-9]{2}-[0-9]{2}( ([01][0-9]|2[0-3])(:[0-5][0-9]){2})?");

    private static final Pattern FORMULA = Pattern.compile("[\\s\\p{Z}\\p{Cf}]*+[-=+@\\uFF1D\\uFF0B\\uFF0D\\uFF20]");

    /** Such a text gets an apostrophe if it is too long for a formula. */
    private static final Pattern DIGITS = Pattern.compile("[0-9][0-9.,]*+");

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
        if (text.isEmpty()
                || DATE.matcher(text).matches()
                || SHORT_INTEGER.matcher(text).matches()) {
            return text;
        }
        // No string with a fraction becomes a number. If "12.51" did, a sum would silently leave out only the likes of
        // "12.50".
        if (cell.isTyped() && QUANTITY.matcher(text).matches()) {
            return text.replace('.', decimalSign);
        }
        return '"' + asText(cell).replace("\"", "\"\"") + '"';
    }

    private static String asText(Cell cell) {
        String text = cell.text();
        if (ConvertedTexts.isLikeANumber(text) || !cell.isTyped() && ConvertedTexts.isLikeABoolean(text)) {
            return "=\"" + text + '"';
        }
        String shown = HIDDEN.matcher(text.substring(0, Math.min(text.length(), MAX_CELL_CHARS + 1)))
                .replaceAll(hidden -> String.format(
                        Locale.ROOT, "\\\\u%04x", (int) hidden.group().charAt(0)));
        if (shown.length() > MAX_CELL_CHARS) {
            int end = Character.isLowSurrogate(shown.charAt(MAX_CELL_CHARS)) ? MAX_CELL_CHARS - 1 : MAX_CELL_CHARS;
            shown = shown.substring(0, end) + " (cut; " + cell.length() + " characters in all)";
        }
        return FORMULA.matcher(shown).lookingAt() || DIGITS.matcher(shown).matches() ? "'" + shown : shown;
    }
}
