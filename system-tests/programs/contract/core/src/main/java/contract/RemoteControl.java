package contract;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.replicatedlog.client.consumer.LogConsumer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Runs the commands of {@code MessagingContract}, one for each connection. The response is "ok", a result, or the exception with its causes. */
public final class RemoteControl implements Runnable {

    /** The key of a data source that routes by thread. */
    static final ThreadLocal<String> TENANT = new ThreadLocal<>();

    private final Adapter adapter;
    private final Map<String, LogConsumer> consumers = new HashMap<>();

    RemoteControl(Adapter adapter) {
        this.adapter = adapter;
    }

    @Override
    public void run() {
        try (ServerSocket server = new ServerSocket(
                Integer.parseInt(System.getenv("CONTROL_PORT")), 5, InetAddress.getLoopbackAddress())) {
            while (!Thread.interrupted()) {
                try (Socket test = server.accept()) {
                    String[] words = new String(test.getInputStream().readAllBytes(), UTF_8).split(" ");
                    test.getOutputStream().write(respond(words).getBytes(UTF_8));
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private String respond(String... words) {
        try {
            return switch (words[0]) {
                case "health" -> adapter.health();
                case "active" -> Boolean.toString(consumers.get(words[1]).isActive());
                case "append-unnoticed" ->
                    Integer.toString(adapter.unnoticed(
                            () -> adapter.outbox().append("order-" + words[1], new Event.Billed("lost"))));
                case "after-commit" -> {
                    List<String> responses = new ArrayList<>();
                    adapter.afterCommit(() -> responses.add(respond("join", words[1])));
                    yield String.join("\n", responses);
                }
                default -> {
                    act(words[0], words[1], List.of(words).subList(2, words.length));
                    yield "ok";
                }
            };
        } catch (Exception e) {
            return Stream.<Throwable>iterate(e, Objects::nonNull, Throwable::getCause)
                    .map(cause -> cause.toString().replace('\n', ' '))
                    .collect(Collectors.joining("; "));
        } finally {
            TENANT.remove();
        }
    }

    private void act(String command, String name, List<String> more) throws Exception {
        String stream = "order-" + name;
        switch (command) {
            case "start" -> consumers.put(name, new Handlers(adapter, name).start(more.get(0)));
            case "pause" -> adapter.stopAndStart();
            case "start-apart" -> adapter.consumeInNewTransaction(name, stream);
            case "stop" -> {
                List<LogConsumer> all = consumers.keySet().stream()
                        .filter(one -> one.startsWith(name))
                        .map(consumers::get)
                        .toList();
                all.forEach(LogConsumer::stop);
                all.forEach(LogConsumer::close);
            }
            case "pay" ->
                adapter.appendSeparately(stream, new Event.Paid(more.size() > 1 ? more.get(1) : null, more.get(0), 1));
            case "pay-for-tenant" -> {
                TENANT.set("second");
                act("pay", name, more);
            }
            case "count" -> adapter.appendSeparately(stream, new Event.Counted(Long.parseLong(more.get(0))));
            case "surrogate" ->
                adapter.appendSeparately(stream, new Event.Billed(Character.toString(Character.MIN_SURROGATE)));
            case "swallow" ->
                adapter.inNewTransaction(() -> {
                    adapter.outbox().append(stream, new Event.Billed("swallowed"));
                    adapter.swallowSqlError();
                });
            case "swallow-before-commit" ->
                adapter.inNewTransaction(() -> adapter.beforeCommit(() -> {
                    adapter.outbox().append(stream, new Event.Billed("swallowed"));
                    adapter.swallowSqlError();
                }));
            case "before-commit" -> adapter.inNewTransaction(() -> adapter.beforeCommit(() -> respond("join", name)));
            case "join" -> adapter.outbox().append(stream, new Event.Billed("joined"));
            case "erase" -> adapter.inNewTransaction(() -> adapter.outbox().erase(stream, "a request"));
            default -> throw new IllegalArgumentException(command);
        }
    }
}
