package io.replicatedlog.search;

import java.math.BigDecimal;
import java.util.Optional;
import java.util.regex.Pattern;

/** The value of a condition. It matches its own text, and each number of JSON that is equal to it. Immutable. */
final class SearchedValue {

    /** A longer number is compared as its text, as is one with a longer exponent than {@link #NUMBER} allows. */
    private static final int MAX_NUMBER_CHARS = 100;

    private static final Pattern NUMBER = Pattern.compile("-?(0|[1-9][0-9]*)(\\.[0-9]+)?([eE][-+]?[0-9]{1,9})?");

    private final SearchedText text;
    private final Optional<BigDecimal> number;

    /** Each equal number without an exponent has this text in it. */
    private final String digits;

    private final int hash;

    SearchedValue(String value, boolean ignoresCase) {
        this.hash = hash(ignoresCase ? value : Accents.composed(value));
        this.text = new SearchedText(value, ignoresCase);
        this.number = parse(value).map(BigDecimal::stripTrailingZeros);
        this.digits = number.filter(some -> Math.abs(some.scale()) <= MAX_NUMBER_CHARS)
                .map(BigDecimal::toPlainString)
                .orElse(value);
    }

    /** A value matches only if this is the {@link #hash(String)} of its text, or of that text with composed accents. */
    int hash() {
        return hash;
    }

    /** The same for equal numbers, and for texts that differ only in case. */
    static int hash(String value) {
        String small = SearchedText.inOneCase(value);
        Optional<BigDecimal> number = parse(small);
        return number.isPresent() ? number.get().stripTrailingZeros().hashCode() : small.hashCode();
    }

    private static Optional<BigDecimal> parse(String value) {
        boolean mayBeNumber =
                !value.isEmpty() && value.length() <= MAX_NUMBER_CHARS && isDigit(value.charAt(value.length() - 1));
        return mayBeNumber && NUMBER.matcher(value).matches() ? Optional.of(new BigDecimal(value)) : Optional.empty();
    }

    boolean matches(JsonValues.Value value) {
        return text.isEqualTo(value.text())
                || value.isNumber()
                        && number.isPresent()
                        && parse(value.text())
                                .filter(found -> found.compareTo(number.get()) == 0)
                                .isPresent();
    }

    /** A quick test, so that most messages need no parsing. */
    boolean mayBeIn(String message) {
        return text.isIn(message)
                || number.isPresent()
                        && (message.contains(digits) || hasExponent(message, 'e') || hasExponent(message, 'E'));
    }

    private static boolean hasExponent(String message, char letter) {
        for (int at = message.indexOf(letter, 1); at > 0; at = message.indexOf(letter, at + 1)) {
            if (isDigit(message.charAt(at - 1)) && endsNumber(message, at + 1)) {
                return true;
            }
        }
        return false;
    }

    /** An id in hex has an e between digits too, but a letter, a dash or a quote follows. */
    private static boolean endsNumber(String message, int exponent) {
        int end = message.startsWith("-", exponent) || message.startsWith("+", exponent) ? exponent + 1 : exponent;
        while (end < message.length() && isDigit(message.charAt(end))) {
            end++;
        }
        return end < message.length() && ",]} \t\r\n".indexOf(message.charAt(end)) >= 0;
    }

    private static boolean isDigit(char character) {
        return character >= '0' && character <= '9';
    }
}
