package io.replicatedlog.system.benchmark;

import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.system.fixture.LogClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Sends requests from many connections with {@code wrk}, which must be installed. */
final class Wrk {

    /** The last rate in the output, so that a script can replace wrk's own. */
    private static final Pattern RATE = Pattern.compile("(?s).*Requests/sec:\\s+([0-9.]+)");

    private static final Pattern PERCENTILE = Pattern.compile("(50|99)%\\s+([0-9.]+)(us|ms|s|m)");
    private static final Pattern ERRORS = Pattern.compile(
            "Non-2xx or 3xx responses: (\\d+)|Socket errors: connect (\\d+), read (\\d+), write (\\d+)");

    private static final double LEAD_IN_S = 1;

    /** Prints the rate of acknowledgements between two times, in seconds after the start. Lua itself has no precise clock. */
    private static final String COUNT_BETWEEN = """
            local from, to = %f, %d
            local ffi = require('ffi')
            ffi.cdef('int clock_gettime(int clock, long *time);')
            local monotonic, time = 1, ffi.new('long[2]')
            local function now()
              ffi.C.clock_gettime(monotonic, time)
              return tonumber(time[0]) + tonumber(time[1]) / 1e9
            end
            local threads, started = {}, 0
            function setup(thread) table.insert(threads, thread) end
            function init() started = now(); count = 0 end
            function response(status)
              local elapsed = now() - started
              if status == 200 and elapsed >= from and elapsed < to then count = count + 1 end
            end
            function done()
              local sum = 0
              for _, thread in ipairs(threads) do sum = sum + thread:get('count') end
              print('Requests/sec: ' .. sum / (to - from))
            end
            """;

    private Wrk() {}

    /** What one run measured; latencies in milliseconds. */
    record Result(double requestsPerSecond, double p50Ms, double p99Ms, long errors) {

        /** The same result; fails if requests were refused or broken. */
        Result withoutErrors() {
            assertThat(errors).as("errors").isZero();
            return this;
        }
    }

    /** Appends messages of this size, and fails if an append fails. */
    static Result append(String url, int connections, int seconds, int messageBytes, Object w) {
        return post(url + "/api/v1/append", connections, seconds, LogClient.body("x".repeat(messageBytes), w))
                .withoutErrors();
    }

    /** Posts the same JSON repeatedly. */
    static Result post(String url, int connections, int seconds, String json) {
        return post(url, connections, seconds, "application/json", json);
    }

    static Result post(String url, int connections, int seconds, String mediaType, String body) {
        return run(
                url,
                connections,
                seconds,
                "wrk.method = 'POST'\nwrk.headers['Content-Type'] = '" + mediaType + "'\nwrk.body = [[\n" + body
                        + "]]\n");
    }

    /**
     * Sends the same request with a token.
     *
     * @param json to post; empty to get the URL
     */
    static Result authorized(String url, int connections, int seconds, String token, String json) {
        return run(url, connections, seconds, bearer(token) + (json.isEmpty() ? "" : posting(json)));
    }

    /** Appends repeatedly. The rate counts only acknowledgements, and leaves out the lead-in, in which the connections are opened. */
    static Result afterLeadIn(AppendTarget target, int connections, int seconds) {
        return run(
                target.url().toString(),
                connections,
                seconds,
                target.token().map(Wrk::bearer).orElse("")
                        + posting(target.json())
                        + String.format(Locale.ROOT, COUNT_BETWEEN, Math.min(LEAD_IN_S, seconds / 2.0), seconds));
    }

    private static String bearer(String token) {
        return "wrk.headers['Authorization'] = 'Bearer " + token + "'\n";
    }

    private static String posting(String json) {
        return "wrk.method = 'POST'\nwrk.headers['Content-Type'] = 'application/json'\nwrk.body = [[" + json + "]]\n";
    }

    /** Each connection posts the JSON after a random pause of this mean length, and so offers a load that does not depend on the others. */
    static Result paced(String url, int connections, int seconds, String json, int pauseMs) {
        return run(
                url,
                connections,
                seconds,
                posting(json) + "function delay() return math.random(0, " + 2 * pauseMs + ") end\n");
    }

    /** Gets the same path repeatedly. */
    static Result get(String url, int connections, int seconds) {
        return run(url, connections, seconds, "wrk.method = 'GET'\n");
    }

    /**
     * Sends requests in which {@code %d} is a random number below {@code bound}.
     *
     * @param json to post; empty to get the path
     */
    static Result numbered(String url, int connections, int seconds, String path, String json, int bound) {
        return run(
                url,
                connections,
                seconds,
                String.format(Locale.ROOT, """
                local threads = 0
                function setup(thread) threads = threads + 1; thread:set('seed', threads) end
                function init() math.randomseed(seed + 10 * os.time()) end
                wrk.headers['Content-Type'] = 'application/json'
                function request()
                  local number = math.random(0, %d)
                  return wrk.format('%s', string.format([[%s]], number), nil, string.format([[%s]], number, number))
                end
                """, bound - 1, json.isEmpty() ? "GET" : "POST", path, json));
    }

    /**
     * Appends messages of 100 bytes, each with a new idempotency key.
     *
     * @param lines of each request to {@code /appends}; 0 for single appends
     */
    static Result keyed(String url, int connections, int seconds, int lines) {
        return run(url, connections, seconds, String.format(Locale.ROOT, """
                local threads, count, lines, message = 0, 0, %d, string.rep('x', 100)
                function setup(thread) threads = threads + 1; thread:set('prefix', '%s-' .. threads .. '-') end
                local function key() count = count + 1; return prefix .. count end
                function request()
                  if lines == 0 then
                    local headers = {['Content-Type'] = 'application/json', ['Idempotency-Key'] = key()}
                    return wrk.format('POST', '/api/v1/append', headers, '{"message":"' .. message .. '"}')
                  end
                  local body = {}
                  for i = 1, lines do body[i] = '{"key":"' .. key() .. '","message":"' .. message .. '"}\\n' end
                  return wrk.format('POST', '/api/v1/appends', {['Content-Type'] = 'application/x-ndjson'}, table.concat(body))
                end
                """, lines, UUID.randomUUID()));
    }

    private static Result run(String url, int connections, int seconds, String lua) {
        try {
            Path script = Files.createTempFile("requests", ".lua");
            Files.writeString(script, lua);
            Process process = new ProcessBuilder(
                            "wrk",
                            "-t" + Math.min(2, connections),
                            "-c" + connections,
                            "-d" + seconds + "s",
                            "--timeout",
                            "30s",
                            "--latency",
                            "-s",
                            script.toString(),
                            url)
                    .redirectErrorStream(true)
                    .start();
            String output =
                    new String(process.getInputStream().readAllBytes(), java.nio.charset.StandardCharsets.UTF_8);
            Files.delete(script);
            assertThat(process.waitFor()).as(output).isZero();
            return new Result(rate(output), percentile(output, "50"), percentile(output, "99"), errors(output));
        } catch (IOException e) {
            throw new AssertionError("wrk is needed: install it (apt-get install wrk)", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError(e);
        }
    }

    private static long errors(String output) {
        long errors = 0;
        for (Matcher found = ERRORS.matcher(output); found.find(); ) {
            for (int group = 1; group <= found.groupCount(); group++) {
                errors += found.group(group) == null ? 0 : Long.parseLong(found.group(group));
            }
        }
        return errors;
    }

    private static double rate(String output) {
        Matcher rate = RATE.matcher(output);
        assertThat(rate.find()).as(output).isTrue();
        return Double.parseDouble(rate.group(1));
    }

    private static double percentile(String output, String wanted) {
        Matcher found = PERCENTILE.matcher(output);
        while (found.find()) {
            if (found.group(1).equals(wanted)) {
                double factor = switch (found.group(3)) {
                    case "us" -> 0.001;
                    case "ms" -> 1;
                    case "s" -> 1_000;
                    default -> 60_000;
                };
                return Double.parseDouble(found.group(2)) * factor;
            }
        }
        throw new AssertionError("no percentile in " + output);
    }
}
