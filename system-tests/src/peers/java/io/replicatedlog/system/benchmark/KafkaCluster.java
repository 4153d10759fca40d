package io.replicatedlog.system.benchmark;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * Three Kafka nodes with one partition, replicated to all of them. The producer has {@code acks=all}; all other settings are defaults.
 * The nodes acknowledge before their disks have forced.
 */
final class KafkaCluster implements PeerCluster {

    private static final int NODES = 3;
    private static final int FIRST_PORT = 18_980;
    private static final String TOPIC = "log";

    private final PeerProcesses processes = new PeerProcesses("kafka");
    private final Admin admin;
    private final KafkaProducer<byte[], byte[]> producer;

    KafkaCluster() throws IOException, InterruptedException {
        String id = Uuid.randomUuid().toString();
        for (int node = 0; node < NODES; node++) {
            String settings = settings(node).toString();
            Process format = new ProcessBuilder(java("kafka.tools.StorageTool", "format", "-t", id, "-c", settings))
                    .redirectErrorStream(true)
                    .start();
            String output = new String(format.getInputStream().readAllBytes());
            if (format.waitFor() != 0) {
                throw new IOException(output);
            }
            processes.start(node, java("kafka.Kafka", settings));
        }
        String nodes = IntStream.range(0, NODES)
                .mapToObj(node -> "127.0.0.1:" + (FIRST_PORT + node))
                .collect(Collectors.joining(","));
        admin = Admin.create(Map.of("bootstrap.servers", nodes));
        PeerCluster.within(
                Duration.ofSeconds(60),
                () -> admin.createTopics(List.of(new NewTopic(TOPIC, 1, (short) NODES)))
                        .all()
                        .get());
        producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", nodes, "acks", "all"),
                new ByteArraySerializer(),
                new ByteArraySerializer());
    }

    private static List<String> java(String... arguments) {
        return Stream.concat(
                        Stream.of(
                                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                                "-Xmx512m",
                                "-cp",
                                System.getProperty("surefire.test.class.path")),
                        Stream.of(arguments))
                .toList();
    }

    private Path settings(int node) throws IOException {
        String voters = IntStream.range(0, NODES)
                .mapToObj(each -> each + "@127.0.0.1:" + controller(each))
                .collect(Collectors.joining(","));
        Path directory = processes.directory(node);
        return Files.writeString(
                directory.resolve("server.properties"),
                String.join(
                        "\n",
                        "process.roles=broker,controller",
                        "node.id=" + node,
                        "controller.quorum.voters=" + voters,
                        "controller.listener.names=CONTROLLER",
                        "listener.security.protocol.map=CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT",
                        "listeners=PLAINTEXT://127.0.0.1:" + (FIRST_PORT + node) + ",CONTROLLER://127.0.0.1:"
                                + controller(node),
                        "log.dirs=" + directory.resolve("data")));
    }

    private static int controller(int node) {
        return FIRST_PORT + NODES + node;
    }

    @Override
    public CompletionStage<?> append(byte[] message) {
        CompletableFuture<Object> appended = new CompletableFuture<>();
        producer.send(new ProducerRecord<>(TOPIC, message), (answer, failure) -> {
            if (failure == null) {
                appended.complete(answer);
            } else {
                appended.completeExceptionally(failure);
            }
        });
        return appended;
    }

    @Override
    public void killLeader() throws ExecutionException, InterruptedException {
        processes.kill(admin.describeTopics(List.of(TOPIC))
                .allTopicNames()
                .get()
                .get(TOPIC)
                .partitions()
                .get(0)
                .leader()
                .id());
    }

    @Override
    public void close() {
        producer.close(Duration.ZERO);
        admin.close(Duration.ZERO);
        processes.close();
    }
}
