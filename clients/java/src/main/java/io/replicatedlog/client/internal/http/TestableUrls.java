package io.replicatedlog.client.internal.http;

import java.util.AbstractList;
import java.util.List;
import java.util.Optional;

/** The URLs of a client from the environment. They change to those of a test's log once there is one, and keep their number. Thread-safe. */
public final class TestableUrls extends AbstractList<String> {
    /** The system property that the extension for JUnit sets. */
    public static final String PROPERTY = "replicatedlog.test.nodes";

    private final List<String> given;

    /** @param urls separated by commas */
    public TestableUrls(String urls) {
        given = parse(urls);
    }

    public static Optional<String> ofTest() {
        return Optional.ofNullable(System.getProperty(PROPERTY));
    }

    private static List<String> parse(String urls) {
        return NodeUrls.parse(urls.strip().split(","));
    }

    @Override
    public String get(int node) {
        List<String> urls = ofTest().map(TestableUrls::parse).orElse(given);
        return urls.get(node % urls.size());
    }

    @Override
    public int size() {
        return given.size();
    }
}
