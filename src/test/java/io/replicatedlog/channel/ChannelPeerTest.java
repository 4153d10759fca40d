package io.replicatedlog.channel;

import static io.replicatedlog.channel.Samples.frames;
import static io.replicatedlog.peers.IdleConnections.MAX_IDLE_MS;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanContext;
import io.opentelemetry.api.trace.TraceFlags;
import io.opentelemetry.api.trace.TraceState;
import io.opentelemetry.context.Context;
import io.replicatedlog.channel.Samples.Written;
import io.replicatedlog.identity.Member;
import io.replicatedlog.protocol.Acknowledgement;
import io.replicatedlog.protocol.Batch;
import io.replicatedlog.protocol.Failure;
import io.replicatedlog.protocol.MismatchException;
import io.replicatedlog.protocol.UnaskedPeer;
import io.replicatedlog.runtime.LogLines;
import io.replicatedlog.time.Clock;
import io.replicatedlog.time.ManualTime;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;
import java.util.logging.Level;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ChannelPeerTest {

    private static final Batch SMALL = Samples.batch(100);
    private static final Acknowledgement BY_CALL = new Acknowledgement(new UUID(0, 3), 1, 0);
    private static final Acknowledgement BY_CHANNEL = new Acknowledgement(new UUID(0, 3), 2, 0);
    private static final byte[] EMPTY = {};
    private static final byte[] ANSWER = frames(Frames.of(BY_CHANNEL));
    private static final int HOUR_MS = 3_600_000;

    private final ManualTime time = new ManualTime();
    private final List<Secondary> openings = new ArrayList<>();

    private RuntimeException refusal;
    private int singleCalls;
    private boolean isBuffered;
    private String failedCallBack = "";

    /** The number of batches that each new secondary acknowledges by itself. The first one is that of the check. */
    private int acknowledges = 1;

    private LongSupplier channelMs = () -> 0;
    private LongSupplier singleMs = () -> 0;

    /** The time that calls have taken. No task runs meanwhile. */
    private long spentMs;

    private final Clock clock = new Clock() {
        @Override
        public long nanoTime() {
            return time.nanoTime() + spentMs * 1_000_000;
        }

        @Override
        public long wallClockMs() {
            return nowMs();
        }
    };

    private final ChannelPeer peer = new ChannelPeer(
            new Member(URI.create("http://secondary:8080")),
            new UnaskedPeer() {
                @Override
                public CompletionStage<Acknowledgement> replicate(Batch batch) {
                    singleCalls++;
                    spentMs += singleMs.getAsLong();
                    return refusal == null
                            ? CompletableFuture.completedFuture(BY_CALL)
                            : CompletableFuture.failedFuture(refusal);
                }

                @Override
                public void abort() {}
            },
            Secondary::new,
            time,
            clock);

    /** The other end of one channel. A read without a byte times out, unless the secondary has ended the call. */
    private final class Secondary extends InputStream implements ChannelClient {
        final Written batches = new Written();
        final Queue<Byte> unread = new ArrayDeque<>();
        int left = acknowledges;
        UUID id;
        boolean hasEnded;
        boolean isClosed;
        Runnable duringRead = () -> {};

        Secondary() {
            openings.add(this);
        }

        Secondary sends(byte[] bytes) {
            for (byte b : bytes) {
                unread.add(b);
            }
            return this;
        }

        @Override
        public InputStream acknowledgements(UUID channel) {
            id = channel;
            try {
                assertThat(peer.calledBack(new UUID(0, 0), Written::new))
                        .as("another id")
                        .isFalse();
                assertThat(peer.calledBack(channel, () -> batches)).isTrue();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            return isBuffered ? this : sends(frames(failedCallBack.getBytes(UTF_8)));
        }

        @Override
        public InputStream batches(UUID channel) {
            throw new AssertionError("a call of the secondary");
        }

        @Override
        public int read() throws IOException {
            Runnable once = duringRead;
            duringRead = () -> {};
            once.run();
            if (isClosed || hasEnded && unread.isEmpty()) {
                return -1;
            }
            if (unread.isEmpty() && left > 0 && !isBuffered) {
                left--;
                spentMs += channelMs.getAsLong();
                sends(ANSWER);
            }
            if (unread.isEmpty()) {
                throw new SocketTimeoutException();
            }
            return Byte.toUnsignedInt(unread.remove());
        }

        @Override
        public void close() {
            isClosed = true;
        }

        void assertEnded() {
            assertThat(isClosed).as("the client is closed").isTrue();
            assertThat(batches.isClosed).as("the answer is closed").isTrue();
        }
    }

    @Test
    void shouldSendSmallBatchesThroughTheChannel() {
        Secondary secondary = open().sends(ANSWER).sends(ANSWER);

        assertThat(send(SMALL)).isEqualTo(BY_CHANNEL);
        assertThat(send(SMALL)).isEqualTo(BY_CHANNEL);

        assertThat(secondary.batches.toByteArray())
                .isEqualTo(frames(EMPTY, SMALL.withoutRecords().encode(), SMALL.encode(), SMALL.encode()));
        assertThat(singleCalls).isZero();
    }

    @Test
    void shouldOpenOnlyAWhileAfterASuccess() {
        refusal = new MismatchException(0, 0);
        assertThatThrownBy(() -> send(SMALL)).hasCause(refusal);
        time.advance(HOUR_MS);
        refusal = null;
        send(SMALL);
        time.advance(ChannelPeer.OPEN_AFTER_MS - 1);
        send(SMALL);
        assertThat(openings).isEmpty();

        time.advance(ChannelPeer.OPEN_AFTER_MS);

        assertThat(openings).hasSize(1);
    }

    @Test
    void shouldSendLargeAndTracedBatchesInSingleCalls() {
        open().sends(ANSWER);
        Span traced = Span.wrap(
                SpanContext.create("1".repeat(32), "1".repeat(16), TraceFlags.getSampled(), TraceState.getDefault()));

        assertThat(send(Samples.batch(ChannelPeer.MAX_RECORD_BYTES))).isEqualTo(BY_CALL);
        assertThat(Context.root().with(traced).wrapSupplier(() -> send(SMALL)).get())
                .isEqualTo(BY_CALL);
        assertThat(send(SMALL)).isEqualTo(BY_CHANNEL);
    }

    @Test
    void shouldNotWaitForAChannelWithoutRoom() {
        Batch half = Samples.batch(ChannelPeer.MAX_RECORD_BYTES / 2);
        List<Acknowledgement> meanwhile = new ArrayList<>();
        open().sends(ANSWER).sends(ANSWER).duringRead = () -> meanwhile.add(send(half));

        assertThat(send(half)).isEqualTo(BY_CHANNEL);

        assertThat(meanwhile).containsExactly(BY_CALL);
        assertThat(send(half)).as("with room again").isEqualTo(BY_CHANNEL);
        assertThat(openings).hasSize(1);
    }

    @Test
    void shouldRepeatABatchWhoseAcknowledgementBreaksOffAtAnyByte() {
        for (int length = 0; length < ANSWER.length; length++) {
            Secondary secondary = use(open(), OpeningPause.SHORT_LIFE_MS).sends(Arrays.copyOf(ANSWER, length));
            secondary.hasEnded = true;

            assertThat(send(SMALL)).isEqualTo(BY_CALL);

            secondary.assertEnded();
        }
        assertThat(openings).as("no pause after a late end").hasSize(ANSWER.length);
    }

    @Test
    void shouldGetTheCauseOfARefusalFromASingleCall() {
        open().hasEnded = true;
        refusal = new MismatchException(0, 0);

        assertThatThrownBy(() -> send(SMALL)).hasCause(refusal);
    }

    /** A second call would double the time-out. A late acknowledgement would count for the next batch. */
    @Test
    void shouldFailAtATimeOutAndNeverReadTheLateAcknowledgement() {
        Secondary secondary = open();

        assertThatThrownBy(() -> send(SMALL)).matches(Failure::isTimeout);

        assertThat(singleCalls).isZero();
        secondary.sends(ANSWER).assertEnded();
        assertThat(send(SMALL)).isEqualTo(BY_CALL);
    }

    @Test
    void shouldEndTheChannelAtAnAbort() {
        Secondary secondary = open();
        secondary.duringRead = peer::abort;

        assertThat(send(SMALL)).isEqualTo(BY_CALL);

        secondary.assertEnded();
    }

    @Test
    void shouldAcceptOneCallBack() throws IOException {
        assertThat(peer.calledBack(open().id, Written::new)).isFalse();
    }

    @Test
    void shouldEndAChannelOnlyWhenItIsIdle() {
        Secondary secondary = open();
        for (int i = 0; i < 5; i++) {
            secondary.sends(ANSWER);
            assertThat(send(SMALL)).isEqualTo(BY_CHANNEL);
            time.advance(MAX_IDLE_MS - 1);
        }
        assertThat(secondary.isClosed).isFalse();

        time.advance(1);

        secondary.assertEnded();
        assertThat(time.scheduled()).isZero();
    }

    /** The timer is late after a pause of this node. */
    @Test
    void shouldSendNothingThroughAChannelThatAFirewallMayHaveForgotten() {
        open().sends(ANSWER);
        spentMs += MAX_IDLE_MS;

        assertThat(send(SMALL)).isEqualTo(BY_CALL);
    }

    @Test
    void shouldKeepNoChannelForLargeBatches() {
        Secondary secondary = open();
        for (int i = 0; i < 60; i++) {
            send(Samples.batch(ChannelPeer.MAX_RECORD_BYTES));
            time.advance(1_000);
        }

        secondary.assertEnded();
        assertThat(openings).hasSize(1);
    }

    @Test
    void shouldSendNoEntryThroughAFarSlowerChannelAndSayWhyOnce() {
        acknowledges = Integer.MAX_VALUE;
        channelMs = () -> 400;
        singleMs = () -> 3;
        try (LogLines lines = new LogLines(ChannelPeer.class)) {
            assertThat(sendFor(HOUR_MS)).containsOnly(BY_CALL);

            assertThat(lines.at(Level.INFO))
                    .singleElement()
                    .asString()
                    .contains("far slower: 400 ms against 3 ms", "option http-no-delay");
        }
        assertThat(openings).hasSizeBetween(10, 45);
        assertThat(peer.usesChannel()).isFalse();
    }

    @Test
    void shouldGiveUpAChannelThatBecomesFarSlower() {
        acknowledges = Integer.MAX_VALUE;
        Secondary secondary = open();
        sendFor(SpeedCheck.REPEAT_AFTER_MS);
        channelMs = () -> 400;

        assertThat(sendFor(60_000)).filteredOn(BY_CHANNEL::equals).hasSize(3);

        secondary.assertEnded();
    }

    @Test
    void shouldKeepAChannelIfBothWaysAreSlow() {
        channelMs = () -> 400;
        singleMs = () -> 400;

        assertKeepsOneChannel();
    }

    /** Only the channel is unlucky: four of five round trips meet a pause. */
    @Test
    void shouldKeepAChannelOnABusyMachine() {
        int[] trips = {0};
        channelMs = () -> ++trips[0] % SpeedCheck.ROUNDS == 0 ? 2 : 900;

        assertKeepsOneChannel();
    }

    private void assertKeepsOneChannel() {
        acknowledges = Integer.MAX_VALUE;

        List<Acknowledgement> answers = sendFor(600_000);

        assertThat(answers).filteredOn(BY_CHANNEL::equals).hasSizeGreaterThan(answers.size() * 8 / 10);
        assertThat(openings).hasSize(1);
        assertThat(peer.usesChannel()).isTrue();
    }

    /** The failed openings before, as in an upgrade, must not count. */
    @Test
    void shouldReportAPauseOfTheSecondaryAndOpenAgainAtOnce() {
        failedCallBack = "status 401";
        sendFor(HOUR_MS);
        failedCallBack = "";
        time.advance(OpeningPause.MAX_PAUSE_MS);
        try (LogLines lines = new LogLines(ChannelPeer.class)) {
            use(open(), 10_000);
            assertThat(peer.usesChannel()).isTrue();

            assertThatThrownBy(() -> send(SMALL)).matches(Failure::isTimeout);
            assertThat(peer.usesChannel()).isFalse();

            open();
            assertThat(peer.usesChannel()).isTrue();
            assertThat(lines.at(Level.INFO))
                    .satisfiesExactly(
                            first -> assertThat(first).endsWith("uses a channel"),
                            second -> assertThat(second).contains("uses single calls"),
                            third -> assertThat(third).endsWith("uses a channel"));
        }
    }

    @Test
    void shouldReportAnIdleEndAndAnAbort() {
        try (LogLines lines = new LogLines(ChannelPeer.class)) {
            open();
            time.advance(MAX_IDLE_MS);
            assertThat(peer.usesChannel()).isFalse();
            open();
            peer.abort();
            assertThat(peer.usesChannel()).isFalse();

            assertThat(lines.at(Level.INFO))
                    .map(line -> line.replaceFirst(".* uses ", ""))
                    .containsExactly(
                            "a channel",
                            "no channel: no small batch was sent for 5 s",
                            "a channel",
                            "no channel: a call was aborted");
        }
    }

    @Test
    void shouldCostLittleBehindAProxyThatBuffersAndOpenSoonAfterIt() {
        isBuffered = true;
        for (int ms = 0; ms < HOUR_MS; ms += 250) {
            assertThat(send(SMALL)).isEqualTo(BY_CALL);
            time.advance(250);
        }
        assertThat(openings).hasSizeBetween(10, 45).allSatisfy(Secondary::assertEnded);

        isBuffered = false;
        time.advance(5 * 60_000);

        open().sends(ANSWER);
        assertThat(send(SMALL)).isEqualTo(BY_CHANNEL);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 100})
    void shouldSeldomTryAChannelThatOpensAndThenHangs(int afterBatches) {
        acknowledges = afterBatches;
        int timeOuts = 0;
        for (int ms = 0; ms < HOUR_MS; ms += 250) {
            timeOuts += peer.replicate(SMALL).toCompletableFuture().isCompletedExceptionally() ? 1 : 0;
            time.advance(250);
        }

        assertThat(timeOuts).isBetween(10, 45);
    }

    @Test
    void shouldSeldomTryAChannelThatEndsAtOnce() {
        for (int ms = 0; ms < HOUR_MS; ms += 250) {
            openings.forEach(secondary -> secondary.hasEnded = true);
            assertThat(send(SMALL)).isEqualTo(BY_CALL);
            time.advance(250);
        }

        assertThat(openings).hasSizeBetween(10, 45);
    }

    /** A secondary that restarts refuses connections first. The lasting cause comes later. */
    @Test
    void shouldLogEachNewCauseOnce() {
        acknowledges = Integer.MAX_VALUE;
        try (LogLines lines = new LogLines(ChannelPeer.class)) {
            for (String cause : List.of("connection refused", "status 401", "status 401", "")) {
                failedCallBack = cause;
                sendFor(60_000);
            }

            assertThat(lines.at(Level.INFO))
                    .satisfiesExactly(
                            first -> assertThat(first).endsWith("connection refused"),
                            second -> assertThat(second).endsWith("status 401"),
                            third -> assertThat(third).endsWith("uses a channel"));
        }
    }

    /** Opens a channel, and runs one round of its check. */
    private Secondary open() {
        assertThat(send(SMALL)).isEqualTo(BY_CALL);
        time.advance(ChannelPeer.OPEN_AFTER_MS);
        assertThat(send(SMALL)).isEqualTo(BY_CALL);
        time.advance(0);
        singleCalls = 0;
        return openings.get(openings.size() - 1);
    }

    private Secondary use(Secondary secondary, long ms) {
        secondary.left = Integer.MAX_VALUE;
        assertThat(sendFor(ms)).containsOnly(BY_CHANNEL);
        secondary.left = 0;
        return secondary;
    }

    private List<Acknowledgement> sendFor(long ms) {
        List<Acknowledgement> answers = new ArrayList<>();
        for (long untilMs = clock.nowMs() + ms; clock.nowMs() < untilMs; time.advance(250)) {
            answers.add(send(SMALL));
        }
        return answers;
    }

    private Acknowledgement send(Batch batch) {
        return peer.replicate(batch).toCompletableFuture().join();
    }
}
