package io.replicatedlog.client;

/**
 * The number of nodes, including the primary, that must store a message before the log answers its append. A fail-over
 * can lose a message that less than a majority of the nodes has stored.
 *
 * @param value {@code majority}, {@code all}, or a number of nodes, at least 1
 */
public record WriteConcern(String value) {

    public static final WriteConcern MAJORITY = new WriteConcern("majority");
    public static final WriteConcern ALL = new WriteConcern("all");

    /** @throws IllegalArgumentException if the value is not one of these */
    public WriteConcern {
        if (!value.matches("majority|all|[1-9][0-9]{0,8}")) {
            throw new IllegalArgumentException("Invalid write concern \"" + value
                    + "\": expected \"majority\", \"all\" or a number of nodes, at least 1");
        }
    }

    /** @param nodes from 1 to the number of members */
    public static WriteConcern of(int nodes) {
        return new WriteConcern(Integer.toString(nodes));
    }

    boolean isNumber() {
        return Character.isDigit(value.charAt(0));
    }

    String json() {
        return isNumber() ? value : '"' + value + '"';
    }
}
