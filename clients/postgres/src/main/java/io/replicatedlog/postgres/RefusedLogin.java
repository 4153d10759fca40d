package io.replicatedlog.postgres;

import java.io.FileNotFoundException;
import java.nio.file.FileSystemException;
import java.security.GeneralSecurityException;
import java.sql.SQLException;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;

/** Tells a wrong password or certificate from an outage. The driver and PgBouncer give both the same class of states. */
final class RefusedLogin {
    private static final String OF_PASSWORD = "Check the user, PGPASSWORD or the password file, and pg_hba.conf";
    private static final String OF_TLS = "Check sslmode, sslrootcert, sslcert, sslkey and the host's name";
    private static final String OF_PARAMETER =
            "The pooler refuses that setting. Remove it from the URL and PGOPTIONS, and put a schema into the table's name";

    /** The words of PgBouncer. */
    private static final Pattern OF_POOLER =
            Pattern.compile("authentication failed|no such user|login rejected|SSL required");

    private RefusedLogin() {}

    /** Empty unless the server or the driver refuses the settings of the connection. */
    static Optional<String> remedy(SQLException failure) {
        String state = String.valueOf(failure.getSQLState());
        String message = String.valueOf(failure.getMessage());
        if ("08P01".equals(state) && message.contains("unsupported startup parameter")) {
            return Optional.of(OF_PARAMETER);
        }
        if (state.startsWith("28")
                || "08004".equals(state)
                || "08P01".equals(state) && OF_POOLER.matcher(message).find()) {
            return Optional.of(
                    message.matches("(?s).*(certificate|support SSL|SSL required).*") ? OF_TLS : OF_PASSWORD);
        }
        return Stream.<Throwable>iterate(failure, Objects::nonNull, Throwable::getCause)
                        .anyMatch(RefusedLogin::isOfTls)
                ? Optional.of(OF_TLS)
                : Optional.empty();
    }

    /** A handshake that only breaks off is an outage. */
    private static boolean isOfTls(Throwable cause) {
        StackTraceElement[] calls = cause.getStackTrace();
        return cause instanceof GeneralSecurityException
                || cause instanceof FileNotFoundException
                || cause instanceof FileSystemException
                || cause instanceof SSLException
                        && String.valueOf(cause.getMessage()).contains("fatal alert")
                || calls.length > 0
                        && "verifyPeerName".equals(calls[0].getMethodName()); // its message is in the user's language
    }
}
