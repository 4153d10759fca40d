package io.replicatedlog.access;

import io.replicatedlog.configuration.AccessFiles;
import io.replicatedlog.settings.ConfigurationException;
import io.replicatedlog.syntax.TextEncoding;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.zip.GZIPInputStream;

/**
 * A file or URL with keys. Immutable.
 *
 * @param setting the name of the setting, for refusals
 */
record KeyPlace(String setting, String location) {

    static final int TIMEOUT_S = 15;

    private static final int MAX_BYTES = 1024 * 1024;

    private static final String ALLOWED = "a file or URL with the issuer's key";

    boolean isUrl() {
        return location.matches("(?i)https?://.*");
    }

    /** Makes keys from a text. */
    @FunctionalInterface
    interface Parser {
        KeySet parse(String text) throws IOException;
    }

    /** @throws ConfigurationException unless the file has keys */
    KeySet readFile(Parser parser) {
        Path file = file();
        try {
            return parser.parse(text(file));
        } catch (IOException e) {
            throw AccessFiles.unusable(setting, file, ALLOWED, file, e);
        }
    }

    /** @throws ConfigurationException if the URL is malformed */
    HttpRequest request() {
        try {
            return HttpRequest.newBuilder(URI.create(location))
                    .header("Accept", "application/json, */*")
                    .build();
        } catch (IllegalArgumentException e) {
            throw new ConfigurationException(setting, location, ALLOWED);
        }
    }

    /** Reads the file. */
    CompletionStage<String> read() {
        try {
            return CompletableFuture.completedFuture(text(file()));
        } catch (IOException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /** Fetches the URL, within {@value #TIMEOUT_S} s for the whole answer. */
    CompletionStage<String> fetch(HttpClient client) {
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        CompletableFuture<String> text = new CompletableFuture<>();
        CompletableFuture<HttpResponse<Void>> sent =
                client.sendAsync(request(), HttpResponse.BodyHandlers.ofByteArrayConsumer(part -> {
                    if (body.size() > MAX_BYTES) {
                        text.completeExceptionally(new IOException("the answer has more than 1 MiB"));
                    } else {
                        part.ifPresent(body::writeBytes);
                    }
                }));
        sent.whenComplete((answer, failure) -> {
            if (failure != null) {
                text.completeExceptionally(failure);
            } else if (answer.statusCode() == 200) {
                try (InputStream bytes = decoded(answer, new ByteArrayInputStream(body.toByteArray()))) {
                    text.complete(TextEncoding.decodeLeniently(bytes.readNBytes(MAX_BYTES)));
                } catch (IOException e) {
                    text.completeExceptionally(e);
                }
            } else {
                text.completeExceptionally(new IOException("status " + answer.statusCode()));
            }
        });
        return text.orTimeout(TIMEOUT_S, TimeUnit.SECONDS).whenComplete((done, failure) -> sent.cancel(true));
    }

    /** Some issuers compress their answer although the request does not allow it. */
    private static InputStream decoded(HttpResponse<Void> answer, InputStream body) throws IOException {
        return "gzip"
                        .equalsIgnoreCase(
                                answer.headers().firstValue("Content-Encoding").orElse(""))
                ? new GZIPInputStream(body)
                : body;
    }

    private Path file() {
        try {
            return Path.of(location.startsWith("file:") ? URI.create(location).getSchemeSpecificPart() : location);
        } catch (IllegalArgumentException e) {
            throw new ConfigurationException(setting, location, ALLOWED);
        }
    }

    private static String text(Path file) throws IOException {
        try (InputStream bytes = Files.newInputStream(file)) {
            return TextEncoding.decodeLeniently(bytes.readNBytes(MAX_BYTES));
        }
    }

    /** Without the password and the query of a URL. */
    @Override
    public String toString() {
        return isUrl() ? location.replaceFirst("//[^/]*@", "//").replaceFirst("\\?.*", "") : location;
    }
}
