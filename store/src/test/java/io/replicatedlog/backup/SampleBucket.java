package io.replicatedlog.backup;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import jakarta.json.Json;
import jakarta.json.JsonObject;
import jakarta.json.JsonReader;
import java.io.IOException;
import java.io.StringReader;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URLDecoder;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;

/** The bucket {@code logs} for rclone: through an S3 API without versions, or through B2's own API, which keeps every version. */
final class SampleBucket implements AutoCloseable {

    /** The S3 error for a listing of versions. */
    volatile String versionsError = "NotImplemented";

    /** Whether B2 rejects the deletion of a version. */
    volatile boolean isLocked;

    /** The newest first. */
    private final List<Version> versions = new CopyOnWriteArrayList<>();

    private final HttpServer server;
    private long lastId = 1_700_000_000_000L;

    /** @param content {@code null} for the marker of a hidden file */
    private record Version(long id, String name, String content) {

        String hash(String algorithm) {
            try {
                return HexFormat.of()
                        .formatHex(MessageDigest.getInstance(algorithm).digest(content.getBytes(ISO_8859_1)));
            } catch (NoSuchAlgorithmException e) {
                throw new IllegalStateException(e);
            }
        }

        String json() {
            return """
                    {"fileId":"%d","uploadTimestamp":%<d,"fileName":"%s","action":"%s","size":%d,"contentLength":%<d,"contentSha1":"%s"}""".formatted(
                            id,
                            name,
                            content == null ? "hide" : "upload",
                            content == null ? 0 : content.length(),
                            content == null ? "none" : hash("SHA-1"));
        }

        String xml() {
            return "<Contents><Key>%s</Key><Size>%d</Size><ETag>\"%s\"</ETag></Contents>"
                    .formatted(name, content.length(), hash("MD5"));
        }
    }

    SampleBucket() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/logs", this::answerS3);
        server.createContext("/b2api/", this::answerB2);
        server.createContext("/file/logs/", this::answerB2Head);
        server.start();
    }

    /** A path of rclone. Without {@code env_auth}, it asks no other host for credentials. */
    String remote(String api) {
        String options = "s3".equals(api)
                ? "provider=Other,env_auth=false,access_key_id=test,secret_access_key=test"
                : "account=test,key=test";
        return ":" + api + "," + options + ",endpoint='" + url() + "':logs";
    }

    /** Of all versions. */
    String bytes() {
        return versions.stream().map(Version::content).filter(Objects::nonNull).collect(joining());
    }

    /** The names of all versions of parts, without their folder. */
    List<String> parts() {
        return versions.stream()
                .filter(version -> version.content != null && version.name.endsWith(".part"))
                .map(version -> version.name.substring(version.name.indexOf('/') + 1))
                .sorted()
                .toList();
    }

    private String url() {
        return "http://127.0.0.1:" + server.getAddress().getPort();
    }

    private Optional<Version> current(String name) {
        return versions.stream()
                .filter(version -> version.name.equals(name))
                .findFirst()
                .filter(version -> version.content != null);
    }

    private Version add(String name, String content) {
        lastId += 1_000;
        versions.addFirst(new Version(lastId, name, content));
        return versions.getFirst();
    }

    private void answerS3(HttpExchange exchange) throws IOException {
        String name = exchange.getRequestURI().getPath().replaceFirst("/logs/?", "");
        String content = new String(exchange.getRequestBody().readAllBytes(), ISO_8859_1);
        if (String.valueOf(exchange.getRequestURI().getQuery()).contains("versions")) {
            send(
                    exchange,
                    "NotImplemented".equals(versionsError) ? 501 : 403,
                    "<Error><Code>" + versionsError + "</Code></Error>");
        } else if (name.isEmpty()) {
            String contents = versions.stream().map(Version::xml).collect(joining());
            send(
                    exchange,
                    200,
                    "<ListBucketResult><IsTruncated>false</IsTruncated>" + contents + "</ListBucketResult>");
        } else if ("HEAD".equals(exchange.getRequestMethod())) {
            current(name).ifPresent(found -> exchange.getResponseHeaders().add("ETag", found.hash("MD5")));
            sendHead(exchange, name);
        } else {
            versions.removeIf(version -> version.name.equals(name));
            if ("PUT".equals(exchange.getRequestMethod())) {
                exchange.getResponseHeaders().add("ETag", add(name, content).hash("MD5"));
            }
            send(exchange, 200, "");
        }
    }

    private void answerB2(HttpExchange exchange) throws IOException {
        String call = exchange.getRequestURI().getPath().replaceFirst(".*/", "");
        String content = new String(exchange.getRequestBody().readAllBytes(), ISO_8859_1);
        if (isLocked && "b2_delete_file_version".equals(call)) {
            send(exchange, 400, "{\"status\":400,\"code\":\"access_denied\",\"message\":\"locked\"}");
            return;
        }
        send(
                exchange,
                200,
                switch (call) {
                    case "b2_authorize_account" -> """
                    {"accountId":"test","authorizationToken":"test","apiUrl":"%s","downloadUrl":"%<s",
                     "apiInfo":{"storageApi":{"apiUrl":"%<s","downloadUrl":"%<s"}}}""".formatted(url());
                    case "b2_list_buckets" -> "{\"buckets\":[{\"bucketId\":\"1\",\"bucketName\":\"logs\"}]}";
                    case "b2_create_bucket" -> "{\"bucketId\":\"1\",\"bucketName\":\"logs\"}";
                    case "b2_get_upload_url" -> "{\"uploadUrl\":\"" + url() + "/b2api/upload\"}";
                    case "upload" ->
                        add(URLDecoder.decode(exchange.getRequestHeaders().getFirst("X-Bz-File-Name"), UTF_8), content)
                                .json();
                    case "b2_list_file_names" ->
                        files(versions.stream()
                                .filter(version -> current(version.name).equals(Optional.of(version))));
                    case "b2_list_file_versions" -> files(versions.stream());
                    case "b2_hide_file" ->
                        add(json(content).getString("fileName"), null).json();
                    case "b2_delete_file_version" -> {
                        long id = Long.parseLong(json(content).getString("fileId"));
                        versions.removeIf(version -> version.id == id);
                        yield "{}";
                    }
                    default -> throw new IOException("Unknown call " + call);
                });
    }

    private void answerB2Head(HttpExchange exchange) throws IOException {
        String name = exchange.getRequestURI().getPath().substring("/file/logs/".length());
        current(name).ifPresent(found -> {
            exchange.getResponseHeaders().add("X-Bz-File-Id", "" + found.id);
            exchange.getResponseHeaders().add("X-Bz-Upload-Timestamp", "" + found.id);
            exchange.getResponseHeaders().add("X-Bz-Content-Sha1", found.hash("SHA-1"));
        });
        sendHead(exchange, name);
    }

    private static String files(Stream<Version> listed) {
        return listed.sorted(Comparator.comparing(Version::name))
                .map(Version::json)
                .collect(joining(",", "{\"files\":[", "]}"));
    }

    private static JsonObject json(String text) {
        try (JsonReader reader = Json.createReader(new StringReader(text))) {
            return reader.readObject();
        }
    }

    private void sendHead(HttpExchange exchange, String name) throws IOException {
        try (exchange) {
            current(name)
                    .ifPresent(
                            found -> exchange.getResponseHeaders().add("Content-Length", "" + found.content.length()));
            exchange.sendResponseHeaders(current(name).isPresent() ? 200 : 404, -1);
        }
    }

    private static void send(HttpExchange exchange, int status, String body) throws IOException {
        try (exchange) {
            exchange.sendResponseHeaders(status, 0);
            exchange.getResponseBody().write(body.getBytes(UTF_8));
        }
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
