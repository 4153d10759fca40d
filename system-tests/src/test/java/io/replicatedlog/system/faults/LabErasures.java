package io.replicatedlog.system.faults;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.replicatedlog.checker.History;
import io.replicatedlog.system.fixture.LibertyNode;
import io.replicatedlog.system.fixture.LogClient;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** Erases entries of the fault lab's log, and remembers their messages, so that the checker can judge the rest. */
final class LabErasures {

    private static final Pattern REASON = Pattern.compile("\\{.*\"reason\":\"(erasure \\d+)\"}");
    private static final int SINGLE_ENTRIES = 5;
    private static final int SECRETS = 3;

    private final History history;
    private final Random random;

    /** By offset, the messages that the lab has asked to erase. */
    private final Map<Integer, String> originals = new HashMap<>();

    /** The messages whose erasure was answered with 200. */
    private final Set<String> erased = new HashSet<>();

    /** Each request is a client of its own, with a number above those of the load. */
    private int requests = 1_000;

    LabErasures(History history, Random random) {
        this.history = history;
        this.random = random;
    }

    /**
     * Erases a new stream, and entries all over the log.
     *
     * @param log reads the messages of the primary from offset 0 on
     */
    void eraseSome(LogClient primary, Supplier<List<String>> log) {
        String stream = "customer-" + requests;
        Map<Integer, String> secrets = new HashMap<>();
        for (int i = 0; i < SECRETS; i++) {
            String secret = announce("a secret " + requests + ".");
            LogClient.Answer answer = primary.append(stream, secret, "majority", 5_000);
            if (answer.status() != 200) {
                return; // an unknown outcome could leave an entry whose offset the lab does not know
            }
            secrets.put((int) answer.offset(), secret);
        }
        int committed = primary.cluster().getInt("committed");
        List<String> messages = log.get();
        originals.putAll(secrets);
        erase(primary, "\"streams\":\"" + stream + '"', secrets.values());
        for (int i = 0; i < SINGLE_ENTRIES; i++) {
            int offset = random.nextInt(Math.min(committed, messages.size()));
            originals.put(offset, messages.get(offset));
            erase(primary, "\"offset\":" + offset, List.of(messages.get(offset)));
        }
    }

    private void erase(LogClient primary, String selection, Collection<String> messages) {
        String reason = announce("erasure " + requests);
        if (primary.post("/api/v1/erase", "{" + selection + ",\"reason\":\"" + reason + "\"}")
                        .status()
                == 200) {
            erased.addAll(messages);
        }
    }

    /** The call stays open, so the checker accepts the message at any later time. */
    private String announce(String message) {
        history.append(requests++, message, 1);
        return message;
    }

    /** A log as it was appended. An empty message that the lab has not erased stays, and the checker reports it. */
    List<String> asAppended(List<String> shown) {
        return IntStream.range(0, shown.size())
                .mapToObj(offset -> {
                    String message = shown.get(offset);
                    if (message.isEmpty()) {
                        return originals.getOrDefault(offset, "");
                    }
                    return message.startsWith("{") ? REASON.matcher(message).replaceAll("$1") : message;
                })
                .toList();
    }

    /** Checks that a node shows no erased message, and that its segments lose the secrets. */
    void checkGone(LibertyNode node) {
        await(node.name() + " has applied all erasures")
                .atMost(Duration.ofMinutes(1))
                .until(() -> node.client().cluster().getJsonObject("storage").getInt("pendingErasures") == 0);
        assertThat(node.client().messages())
                .as("erased messages at %s", node.name())
                .noneMatch(erased::contains);
        List<String> secrets = erased.stream()
                .filter(message -> message.startsWith("a secret"))
                .toList();
        await(node.name() + " has no secret in its files")
                .ignoreException(NoSuchFileException.class)
                .until(() -> {
                    for (Path segment : node.segments()) {
                        if (secrets.stream().anyMatch(Files.readString(segment, ISO_8859_1)::contains)) {
                            return false;
                        }
                    }
                    return true;
                });
    }

    int count() {
        return erased.size();
    }
}
