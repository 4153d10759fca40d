/** The Java client of the Replicated Log. Page: {@code docs/develop/java-client.md}. */
module io.replicatedlog.client {
    requires java.logging;
    requires java.net.http;
    requires transitive jakarta.json;

    // For applications with a database.
    requires static java.sql;

    // For io.replicatedlog.client.cdi alone.
    requires static java.naming;
    requires static jakarta.annotation;
    requires static jakarta.cdi;
    requires static jakarta.concurrency;
    requires static microprofile.config.api;
    requires static microprofile.health.api;

    exports io.replicatedlog.client;
    exports io.replicatedlog.client.cdi;
    exports io.replicatedlog.client.consumer;
    exports io.replicatedlog.client.service;

    uses io.replicatedlog.client.service.TableJob.Source;

    opens io.replicatedlog.client.cdi; // injection into private fields
}
