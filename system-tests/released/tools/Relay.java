import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Executors;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Stands between nodes and writes one example of each shape of call to calls.txt, and of each shape of frame to
 * channel.txt. Run by ./record: java Relay.java DIRECTORY PORT=PORT_OF_THE_NODE…
 */
public class Relay {

    private static final Set<Integer> MAGICS = Set.of(0x524C4237, 0x524C4238, 0x524C4239);
    private static final int MAX_EXAMPLE_BYTES = 16 * 1024;
    private static final Pattern MEMBER = Pattern.compile("\"([A-Za-z]+)\":");
    private static final Set<String> OF_THE_CONNECTION =
            Set.of("connection", "content-length", "host", "transfer-encoding", "upgrade", "http2-settings", "expect");
    private static final HttpClient NODES =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    private static final String CHANNEL = "/api/v1/internal/channel/";

    private final Path directory;
    private final Set<String> shapes = new HashSet<>();

    /** The last frame from the primary, by the query of its channel. A channel has one batch under way. */
    private final Map<String, byte[]> unanswered = new HashMap<>();

    private Relay(Path directory) {
        this.directory = directory;
    }

    public static void main(String[] arguments) throws IOException {
        Relay relay = new Relay(Path.of(arguments[0]));
        for (String pair : List.of(arguments).subList(1, arguments.length)) {
            String[] ports = pair.split("=");
            HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0.1", Integer.parseInt(ports[0])), 0);
            server.createContext("/", call -> relay.pass(call, "http://127.0.0.1:" + ports[1]));
            server.setExecutor(Executors.newCachedThreadPool());
            server.start();
        }
    }

    private void pass(HttpExchange call, String node) throws IOException {
        try (call) {
            byte[] body = call.getRequestBody().readAllBytes();
            HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(node + call.getRequestURI()))
                    .method(call.getRequestMethod(), BodyPublishers.ofByteArray(body));
            call.getRequestHeaders().forEach((name, values) -> {
                if (!OF_THE_CONNECTION.contains(name.toLowerCase())) {
                    values.forEach(value -> request.header(name, value));
                }
            });
            if (call.getRequestURI().getPath().startsWith(CHANNEL)) {
                passFrames(call, NODES.send(request.build(), BodyHandlers.ofInputStream()));
                return;
            }
            HttpResponse<byte[]> answer = NODES.send(request.build(), BodyHandlers.ofByteArray());
            write(call, body, answer);
            answer.headers().map().forEach((name, values) -> {
                if (!OF_THE_CONNECTION.contains(name.toLowerCase())) {
                    call.getResponseHeaders().put(name, values);
                }
            });
            call.sendResponseHeaders(answer.statusCode(), answer.body().length == 0 ? -1 : answer.body().length);
            call.getResponseBody().write(answer.body());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Ends with an exception when either node ends the channel. */
    private void passFrames(HttpExchange call, HttpResponse<InputStream> answer) throws IOException {
        try (DataInputStream frames = new DataInputStream(answer.body())) {
            String type = answer.headers().firstValue("Content-Type").orElse("-");
            call.getResponseHeaders().set("Content-Type", type);
            call.sendResponseHeaders(answer.statusCode(), 0);
            if (answer.statusCode() != 200) {
                frames.transferTo(call.getResponseBody());
                return;
            }
            writeOfChannel(
                    call.getRequestURI().getPath(), call.getRequestMethod() + " " + call.getRequestURI() + " " + type);
            while (true) {
                byte[] content = new byte[frames.readInt()];
                frames.readFully(content);
                byte[] frame = ByteBuffer.allocate(4 + content.length).putInt(content.length).put(content).array();
                writeFrame(call.getRequestURI(), frame);
                call.getResponseBody().write(frame);
                call.getResponseBody().flush();
            }
        }
    }

    private synchronized void writeFrame(URI call, byte[] frame) throws IOException {
        if (call.getPath().endsWith("/batches")) {
            unanswered.put(call.getQuery(), frame);
        } else if (unanswered.containsKey(call.getQuery())) {
            byte[] batch = unanswered.remove(call.getQuery());
            writeOfChannel(
                    "frame" + shape(Arrays.copyOfRange(batch, 4, batch.length)) + frame.length,
                    "> " + HexFormat.of().formatHex(batch) + "\n< " + HexFormat.of().formatHex(frame));
        }
    }

    private synchronized void writeOfChannel(String shape, String lines) throws IOException {
        if (shapes.add(shape)) {
            Files.writeString(
                    directory.resolve("channel.txt"), lines + "\n", StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        }
    }

    private synchronized void write(HttpExchange call, byte[] body, HttpResponse<byte[]> answer) throws IOException {
        String sent = call.getRequestHeaders().getFirst("Content-Type");
        String answered = answer.headers().firstValue("Content-Type").orElse("-");
        String shape = call.getRequestMethod() + call.getRequestURI().getPath().replaceFirst("/streams/.*", "/streams") + shape(body) + answer.statusCode()
                + shape(answer.body());
        if (body.length <= MAX_EXAMPLE_BYTES && shapes.add(shape)) {
            Files.writeString(
                    directory.resolve("calls.txt"),
                    "> " + call.getRequestMethod() + " " + call.getRequestURI() + " " + (body.length == 0 ? "-" : sent)
                            + "\n> " + text(body) + "\n< " + answer.statusCode() + " " + answered + "\n< "
                            + text(answer.body()) + "\n\n",
                    StandardOpenOption.CREATE,
                    StandardOpenOption.APPEND);
        }
    }

    /** Which members JSON has, and which type a problem; which parts a batch has. */
    private static String shape(byte[] body) {
        if (body.length > 107 && MAGICS.contains(ByteBuffer.wrap(body).getInt())) {
            ByteBuffer batch = ByteBuffer.wrap(body);
            int holders = batch.get(100);
            int members = batch.getInt(103);
            int records = body.length - 107 - 24 * holders - batch.getShort(101) - members;
            return " " + batch.getInt(0) + holders + (members > 0) + (records > 0) + (batch.getLong(68) > 0) + (batch.getLong(60) > 0)
                    + new String(body, UTF_8).contains("order-"); // a record with the name of a stream
        }
        String text = new String(body, UTF_8);
        return text.startsWith("{")
                ? " " + MEMBER.matcher(text).results().map(found -> found.group(1)).collect(Collectors.toCollection(TreeSet::new))
                        + text.replaceAll(".*\"type\":\"([^\"]*)\".*|.*", "$1")
                : " " + (body.length > 0);
    }

    private static String text(byte[] body) {
        String text = new String(body, UTF_8);
        if (body.length == 0) {
            return "-";
        }
        return text.startsWith("{") ? text : "hex " + HexFormat.of().formatHex(body);
    }
}
