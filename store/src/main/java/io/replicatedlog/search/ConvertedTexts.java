package io.replicatedlog.search;

import java.text.DateFormatSymbols;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Recognises the texts that a spreadsheet may turn into another value. That depends on its language, so this class errs towards yes. None
 * of these texts has a quote, so each is safe in a formula.
 */
final class ConvertedTexts {

    private static final Pattern DIGITS_AND_WORDS =
            Pattern.compile("(?=.{0,249}\\p{Nd})[-+.,:/()%\\p{Nd}\\p{Zs}\\p{Sc}\\p{L}]{1,250}");

    private static final Pattern WORD = Pattern.compile("\\p{L}+");

    private static final int SHORTEST_ABBREVIATION = 3;

    /** The words of an exponent, a time or a date. */
    private static final Set<String> WORDS = Stream.concat(
                    Stream.of("e", "t", "am", "pm", "mrz"),
                    Stream.of("en", "de", "fr", "es", "it", "pt", "nl").flatMap(ConvertedTexts::monthsAndDays))
            .collect(Collectors.toUnmodifiableSet());

    private static final Pattern BOOLEAN = Pattern.compile(
            "(?i) {0,100}(true|false|wahr|falsch|vrai|faux|verdadero|verdadeiro|falso|vero|waar|onwaar) {0,100}");

    private ConvertedTexts() {}

    /** Such as 1.10, 007, 1e5, +49 30 1234, 1-2, Mar 1 or 5 pm, which would become another number, a date or a time. */
    static boolean isLikeANumber(String text) {
        return DIGITS_AND_WORDS.matcher(text).matches()
                && WORD.matcher(text.toLowerCase(Locale.ROOT)).results().allMatch(word -> WORDS.contains(word.group()));
    }

    static boolean isLikeABoolean(String text) {
        return BOOLEAN.matcher(text).matches();
    }

    /** With each abbreviation, such as sep and sept. */
    private static Stream<String> monthsAndDays(String language) {
        DateFormatSymbols names = DateFormatSymbols.getInstance(Locale.of(language));
        return Stream.of(names.getMonths(), names.getWeekdays())
                .flatMap(Stream::of)
                .map(name -> name.toLowerCase(Locale.ROOT))
                .flatMap(name -> IntStream.rangeClosed(SHORTEST_ABBREVIATION, name.length())
                        .mapToObj(length -> name.substring(0, length)));
    }
}
