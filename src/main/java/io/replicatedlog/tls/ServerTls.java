package io.replicatedlog.tls;

import java.lang.reflect.InvocationTargetException;
import java.util.Map;
import javax.net.ssl.SSLContext;

/** The TLS settings of the server's configuration, for calls to other nodes. */
public final class ServerTls {

    private static final String PLATFORM = "com.ibm.websphere.ssl.";

    private ServerTls() {}

    /** Creates a context for clients that are kept: each new connection uses the current key store and trust store. */
    public static SSLContext context() {
        return RenewableTls.context(() -> current(null));
    }

    /** As {@link #context}, but the authorities that Java knows are trusted too. */
    public static SSLContext forIssuer() {
        return RenewableTls.context(() -> current("issuerSSLConfig"));
    }

    /** Decodes a password that Open Liberty's {@code securityUtility} has encoded, as in <code>{xor}…</code>. */
    static String decoded(String password) {
        if (!password.startsWith("{")) {
            return password;
        }
        try {
            Object plain = Class.forName(PLATFORM + "JSSEHelper")
                    .getClassLoader()
                    .loadClass("com.ibm.websphere.crypto.PasswordUtil")
                    .getMethod("passwordDecode", String.class)
                    .invoke(null, password);
            return plain == null ? password : (String) plain;
        } catch (ReflectiveOperationException e) {
            return password; // the stores then refuse it, unless it is the password itself
        }
    }

    /**
     * The current context of the server's configuration. {@code SSLContext.getDefault()} would trust the authorities of
     * the JDK instead. This API of Open Liberty is in no repository, and exists only with its feature Transport
     * Security: hence the reflection. It caches the context until one of the stores changes.
     *
     * @param id of an element {@code ssl}; {@code null} for the default
     */
    private static SSLContext current(String id) {
        try {
            Class<?> helper = Class.forName(PLATFORM + "JSSEHelper");
            return (SSLContext) helper.getMethod(
                            "getSSLContext",
                            String.class,
                            Map.class,
                            Class.forName(PLATFORM + "SSLConfigChangeListener"))
                    .invoke(helper.getMethod("getInstance").invoke(null), id, null, null);
        } catch (ClassNotFoundException
                | NoSuchMethodException
                | IllegalAccessException
                | InvocationTargetException e) {
            throw new IllegalStateException("The server's TLS settings cannot be used for calls to other nodes", e);
        }
    }
}
