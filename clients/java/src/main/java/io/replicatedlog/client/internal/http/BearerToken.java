package io.replicatedlog.client.internal.http;

import java.net.ConnectException;
import java.net.http.HttpRequest;
import java.util.function.Supplier;

/** The token of one request. No message of this class, and no cause, contains any text of the token's supplier. Immutable. */
public final class BearerToken {

    /** A shorter token may occur in an answer by chance, and hiding it would change the answer's meaning. */
    private static final int MIN_HIDDEN_CHARACTERS = 16;

    /** Empty for no token. */
    private final String value;

    /** The supplier has given no usable token, so the request was not sent. */
    public static final class UnusableException extends ConnectException {
        private static final long serialVersionUID = 1L;

        private UnusableException(String message) {
            super(message);
        }

        @Override
        public String toString() {
            return getMessage();
        }
    }

    private BearerToken(String value) {
        this.value = value;
    }

    /** @param supplier {@code null} for no token; may also return {@code null} or an empty text for none */
    public static BearerToken from(Supplier<String> supplier) throws UnusableException {
        String supplied;
        try {
            supplied = supplier == null ? null : supplier.get();
        } catch (Throwable e) { // its message may quote the token
            StackTraceElement[] stack = e.getStackTrace();
            throw new UnusableException("The supplier of the token threw "
                    + e.getClass().getName() + (stack.length == 0 ? "" : " at " + stack[0]));
        }
        String value = supplied == null ? "" : ByteOrderMarks.without(supplied).strip();
        if (!value.chars().allMatch(character -> character > ' ' && character <= '~')) {
            throw new UnusableException(
                    "The token contains a space, a line break or a character that is not printable ASCII");
        }
        return new BearerToken(value);
    }

    void addTo(HttpRequest.Builder request) {
        if (!value.isEmpty()) {
            request.header("Authorization", "Bearer " + value);
        }
    }

    /** Removes the token from an error answer, in which a proxy may quote it. */
    String hideIn(String answer) {
        return value.length() < MIN_HIDDEN_CHARACTERS ? answer : answer.replace(value, "***");
    }
}
