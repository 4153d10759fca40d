package io.replicatedlog.search;

import java.text.Normalizer;

/** Unicode has an accented letter as one character, and also as a letter and a mark. Searches treat both alike. */
final class Accents {

    private static final char FIRST_MARK = '\u0300';

    /** No language needs more (Unicode's annex 15), and the time to sort marks grows with the square of their number. */
    private static final int MAX_MARKS_IN_A_ROW = 30;

    private Accents() {}

    /** Returns the form NFC; the text itself if it has too many marks in a row. */
    static String composed(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (text.charAt(i) >= FIRST_MARK) {
                return hasTooManyMarks(text, i) ? text : Normalizer.normalize(text, Normalizer.Form.NFC);
            }
        }
        return text;
    }

    private static boolean hasTooManyMarks(String text, int from) {
        int marks = 0;
        int at = from;
        while (at < text.length() && marks <= MAX_MARKS_IN_A_ROW) {
            int character = text.codePointAt(at);
            int type = Character.getType(character);
            marks = type == Character.NON_SPACING_MARK || type == Character.COMBINING_SPACING_MARK ? marks + 1 : 0;
            at += Character.charCount(character);
        }
        return marks > MAX_MARKS_IN_A_ROW;
    }
}
