package io.replicatedlog.postgres;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.TreeSet;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.postgresql.Driver;
import org.postgresql.PGProperty;

/**
 * A database, named by a URL and the variables {@code PG…}, as for {@code psql}. The driver reads the password file. No message
 * repeats a part of the URL that could be a password. Immutable.
 */
public final class DatabaseAddress {

    /** The driver writes no lines of its own. The field keeps the logger, and so its level, alive. */
    private static final Logger DRIVER = Logger.getLogger("org.postgresql");

    private static final String JDBC = "jdbc:";
    private static final Pattern URL =
            Pattern.compile("postgres(?:ql)?://(?:([^:@/]*)(?::([^@/]*))?@)?([^@/?]*)(?:/([^@?]*))?(?:\\?(.*))?");
    private static final Pattern HOST = Pattern.compile("(\\[[0-9A-Fa-f:.]+]|[A-Za-z0-9_.-]*)(?::([0-9]{1,5}))?");

    private static final String HOSTS = "host";
    private static final String PORT = "port";
    private static final String USER = "user";
    private static final String PASSWORD = "password";
    private static final String NAME = "dbname";

    /** @param property of the driver; empty if this class uses the value itself */
    private record Parameter(String variable, String property) {}

    private static final Map<String, Parameter> PARAMETERS = Map.ofEntries(
            parameter(HOSTS, "PGHOST", ""),
            parameter(PORT, "PGPORT", ""),
            parameter(NAME, "PGDATABASE", ""),
            parameter(USER, "PGUSER", USER),
            parameter(PASSWORD, "PGPASSWORD", PASSWORD),
            parameter("options", "PGOPTIONS", "options"),
            parameter("application_name", "PGAPPNAME", "ApplicationName"),
            parameter("connect_timeout", "PGCONNECT_TIMEOUT", "connectTimeout"),
            parameter("channel_binding", "PGCHANNELBINDING", "channelBinding"),
            parameter("sslmode", "PGSSLMODE", "sslmode"),
            parameter("sslrootcert", "PGSSLROOTCERT", "sslrootcert"),
            parameter("sslcert", "PGSSLCERT", "sslcert"),
            parameter("sslkey", "PGSSLKEY", "sslkey"),
            parameter("keepalives", "", ""),
            // The time-out of each statement serves the purpose of these four.
            parameter("keepalives_idle", "", ""),
            parameter("keepalives_interval", "", ""),
            parameter("keepalives_count", "", ""),
            parameter("tcp_user_timeout", "", ""),
            parameter("target_session_attrs", "PGTARGETSESSIONATTRS", "")); // always a server that can write

    private final List<String> hosts;
    private final String name;
    private final Properties properties = new Properties();

    private static Map.Entry<String, Parameter> parameter(String name, String variable, String property) {
        return Map.entry(name, new Parameter(variable, property));
    }

    /**
     * @param url empty for the variables alone
     * @throws IllegalArgumentException if the URL or a variable is invalid
     */
    public DatabaseAddress(String url, Map<String, String> environment) {
        Map<String, String> given = new HashMap<>();
        PARAMETERS.forEach((key, parameter) -> put(given, key, environment.get(parameter.variable())));
        if (!url.isEmpty()) {
            read(url.strip(), given);
        }
        given.putIfAbsent(USER, System.getProperty("user.name"));
        hosts = hosts(given.getOrDefault(HOSTS, ""), given.getOrDefault(PORT, "5432"));
        name = given.getOrDefault(NAME, given.get(USER));
        properties.putAll(Map.of(
                "ApplicationName",
                "replicated-log",
                "prepareThreshold",
                "0", // PgBouncer may pass each statement to another session
                "socketTimeout",
                "60",
                "tcpKeepAlive",
                Boolean.toString(!"0".equals(given.get("keepalives"))),
                "hostRecheckSeconds",
                "0",
                "logServerErrorDetail",
                "false", // the detail quotes rows
                "targetServerType",
                hosts.size() > 1 ? "primary" : "any"));
        given.forEach((key, value) -> {
            String property = PARAMETERS.containsKey(key) ? PARAMETERS.get(key).property() : key;
            if (!property.isEmpty()) {
                properties.put(property, value);
            }
        });
        TlsSettings.complete(
                properties, Path.of(environment.getOrDefault("HOME", System.getProperty("user.home")), ".postgresql"));
    }

    private static void read(String url, Map<String, String> given) {
        boolean isJdbc = url.startsWith(JDBC);
        Matcher parts = URL.matcher(isJdbc ? url.substring(JDBC.length()) : url);
        if (!parts.matches()) {
            throw invalid();
        }
        List<String> keys = List.of(USER, PASSWORD, HOSTS, NAME);
        for (int i = 0; i < keys.size(); i++) {
            put(given, keys.get(i), decoded(parts.group(i + 1)));
        }
        for (String pair :
                parts.group(5) == null ? new String[0] : parts.group(5).split("&")) {
            String[] keyAndValue = pair.split("=", 2);
            if (keyAndValue.length < 2
                    || !PARAMETERS.containsKey(keyAndValue[0])
                            && !(isJdbc && PGProperty.forName(keyAndValue[0]) != null)) {
                throw new IllegalArgumentException(
                        "The URL of the database has an unknown parameter; the known ones are "
                                + String.join(", ", new TreeSet<>(PARAMETERS.keySet())));
            }
            put(given, keyAndValue[0], decoded(isJdbc ? keyAndValue[1].replace('+', ' ') : keyAndValue[1]));
        }
    }

    private static void put(Map<String, String> given, String key, String value) {
        if (value != null && !value.isEmpty()) {
            given.put(key, value);
        }
    }

    private static String decoded(String text) {
        if (text != null && Pattern.compile("%(?!\\p{XDigit}{2})").matcher(text).find()) {
            throw invalid();
        }
        return text == null ? "" : URLDecoder.decode(text.replace("+", "%2B"), UTF_8);
    }

    private static List<String> hosts(String given, String port) {
        if (given.startsWith("/")) {
            throw new IllegalArgumentException("A Unix socket is not supported; name a host, such as localhost");
        }
        List<String> hosts = new ArrayList<>();
        for (String one : given.split(",", -1)) {
            Matcher host = HOST.matcher(one);
            if (!host.matches()) {
                throw invalid();
            }
            String number = host.group(2) == null ? port : host.group(2);
            if (!number.matches("[1-9][0-9]{0,4}") || Integer.parseInt(number) > 65_535) {
                throw invalid();
            }
            hosts.add((host.group(1).isEmpty() ? "localhost" : host.group(1)) + ':' + number);
        }
        return hosts;
    }

    private static IllegalArgumentException invalid() {
        return new IllegalArgumentException(
                "Invalid address of the database: expected a URL like"
                        + " postgresql://user@host:5432/name. In a password, write @ as %40, / as %2F and % as %25, or use PGPASSWORD");
    }

    /** The settings of the driver. */
    Properties properties() {
        return (Properties) properties.clone();
    }

    /** Tries one host after the other. The driver would look for the whole list in the password file, and report only the last failure. */
    Connection connect() throws SQLException {
        DRIVER.setLevel(Level.OFF);
        SQLException reported = null;
        for (String host : hosts) {
            try {
                return new Driver()
                        .connect("jdbc:postgresql://" + host + '/' + URLEncoder.encode(name, UTF_8), properties());
            } catch (SQLException e) {
                reported = reported == null || Database.isOutage(reported) ? e : reported;
            }
        }
        throw reported;
    }

    @Override
    public String toString() {
        return String.join(",", hosts) + '/' + name;
    }
}
