package io.replicatedlog.search;

/**
 * One value in a table of entries.
 *
 * @param isNumber true if the message has the value as a number of JSON. Any other text may only look like a number
 * @param length of the whole value, which may have more characters than any table shows
 */
public record Cell(String text, boolean isNumber, long length) {

    static Cell of(String text) {
        return new Cell(text, false, text.length());
    }
}
