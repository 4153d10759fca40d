package io.replicatedlog.search;

/**
 * One value in a table of entries.
 *
 * @param isTyped true if the message has the value as a number or a boolean of JSON. Any other text may only look like one
 * @param length of the whole value, which may have more characters than any table shows
 */
public record Cell(String text, boolean isTyped, long length) {

    static Cell of(String text) {
        return new Cell(text, false, text.length());
    }
}
