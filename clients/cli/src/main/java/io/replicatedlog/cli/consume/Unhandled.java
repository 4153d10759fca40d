package io.replicatedlog.cli.consume;

/** A receiver has not handled an entry. The text of this exception is its message alone, because operators read it. */
final class Unhandled extends Exception {

    private static final long serialVersionUID = 1;

    Unhandled(String message) {
        this(message, null);
    }

    Unhandled(String message, Throwable cause) {
        super(message, cause, false, false);
    }

    @Override
    public String toString() {
        return getMessage();
    }
}
