package io.replicatedlog.http;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.context.Initialized;
import jakarta.enterprise.event.Observes;
import jakarta.servlet.ServletContext;
import java.lang.reflect.Constructor;
import java.util.Map;
import java.util.logging.Level;
import java.util.logging.Logger;

/**
 * Names the statuses that Open Liberty would send as {@code 422 Undefined}. Senders of events log the status line, and often
 * nothing else. The Servlet API cannot set the phrase, so this class adds to Liberty's own table, by reflection.
 */
@ApplicationScoped
public class ReasonPhrases {

    private static final Logger LOG = Logger.getLogger(ReasonPhrases.class.getName());

    /** Liberty knows the statuses of RFC 2616. */
    static final Map<Integer, String> MISSING = Map.of(
            422, "Unprocessable Content",
            424, "Failed Dependency",
            429, "Too Many Requests",
            507, "Insufficient Storage");

    void register(@Observes @Initialized(ApplicationScoped.class) ServletContext server) {
        Class<?> ofWebContainer = server.getClass(); // only the topmost class is in a bundle that sees the table
        while (ofWebContainer.getSuperclass() != Object.class) {
            ofWebContainer = ofWebContainer.getSuperclass();
        }
        try {
            Constructor<?> status = Class.forName(
                            "com.ibm.wsspi.http.channel.values.StatusCodes", true, ofWebContainer.getClassLoader())
                    .getConstructor(int.class, String.class, boolean.class);
            for (Map.Entry<Integer, String> missing : MISSING.entrySet()) {
                status.newInstance(missing.getKey(), missing.getValue(), true);
            }
        } catch (ReflectiveOperationException e) {
            LOG.log(Level.WARNING, "This version of Open Liberty may send status lines without a reason phrase", e);
        }
    }
}
