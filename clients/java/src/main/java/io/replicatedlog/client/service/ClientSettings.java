package io.replicatedlog.client.service;

import io.replicatedlog.client.LogClient;
import io.replicatedlog.client.LogClientBuilder;
import io.replicatedlog.client.internal.http.TestableUrls;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/** Reads {@code replicatedlog.client.*}. A test's log replaces the nodes and their credentials. */
public final class ClientSettings {
    private ClientSettings() {}

    public static boolean hasNodes(ServiceSettings all) {
        return all.text("client.nodes").or(TestableUrls::ofTest).isPresent();
    }

    /**
     * Sends no request.
     *
     * @throws IllegalArgumentException if a setting is invalid or unknown
     */
    public static LogClientBuilder builder(ServiceSettings all) {
        ServiceSettings settings = all.group("client");
        LogClientBuilder builder =
                TestableUrls.ofTest().map(urls -> ofTest(urls, settings)).orElseGet(() -> configured(settings));
        settings.optional("timeout-ms", ClientSettings::time).ifPresent(builder::timeout);
        settings.optional("answer-timeout-ms", ClientSettings::time).ifPresent(builder::answerTimeout);
        settings.refuseUnknown();
        return builder;
    }

    private static LogClientBuilder ofTest(String urls, ServiceSettings settings) {
        List.of("nodes", "ca-file", "token", "token-file").forEach(settings::accept);
        return LogClient.builder(ServiceSettings.list(urls)).credentialsFromEnvironment();
    }

    private static LogClientBuilder configured(ServiceSettings settings) {
        LogClientBuilder builder = ofNodes(settings);
        settings.optional("ca-file", file -> builder.caFile(Path.of(file)));
        if (settings.text("token").isPresent()) {
            builder.token(() -> settings.required("token", token -> token)); // the application may renew it
        }
        settings.optional("token-file", file -> builder.tokenFile(Path.of(file)));
        return builder;
    }

    /** A URL may have a password, so the failure does not quote the value. */
    private static LogClientBuilder ofNodes(ServiceSettings settings) {
        String[] urls = settings.required("nodes", ServiceSettings::list);
        try {
            return LogClient.builder(
                    Stream.of(urls).filter(url -> !url.isEmpty()).toArray(String[]::new));
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(settings.nameOf("nodes") + ": " + e.getMessage(), e);
        }
    }

    private static Duration time(String text) {
        long ms = Long.parseLong(text);
        if (ms < 1) {
            throw new IllegalArgumentException("Expected 1 or more");
        }
        return Duration.ofMillis(ms);
    }
}
