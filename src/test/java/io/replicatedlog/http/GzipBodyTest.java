package io.replicatedlog.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.net.SocketTimeoutException;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.zip.CRC32;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A gzip body gives all of its content, or an exception. {@code BodiesIT} sends such bodies to every route. */
class GzipBodyTest {

    private static final int HEADER_BYTES = 10;

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 7, 26, 4096, Integer.MAX_VALUE})
    void shouldReadEveryMemberInPacketsOfAnySize(int packetBytes) throws IOException {
        Random random = new Random(packetBytes);
        ByteArrayOutputStream content = new ByteArrayOutputStream();
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        for (int i = 0; i < 300; i++) {
            byte[] part = new byte[i % 3 == 0 ? 0 : random.nextInt(i % 50 == 1 ? 100_000 : 30)];
            if (random.nextBoolean()) {
                random.nextBytes(part);
            }
            content.writeBytes(part);
            body.writeBytes(gzip(part));
        }

        assertThat(read(inPackets(body.toByteArray(), packetBytes))).isEqualTo(content.toByteArray());
    }

    @Test
    void shouldSkipTheOptionalFieldsOfAHeaderAndCheckThem() throws IOException {
        byte[] header = HexFormat.of().parseHex("1f8b081e000000000003" + "040041420000" + "6e616d6500" + "6300");
        CRC32 checksum = new CRC32();
        checksum.update(header);
        byte[] plain = gzip("text");
        byte[] member = join(
                header,
                new byte[] {(byte) checksum.getValue(), (byte) (checksum.getValue() >> 8)},
                Arrays.copyOfRange(plain, HEADER_BYTES, plain.length));

        assertThat(read(inPackets(join(member, member), 3))).asString(UTF_8).isEqualTo("texttext");
        member[header.length - 2]++;
        assertThatThrownBy(() -> read(inPackets(member, 3))).hasMessageContaining("not valid gzip");
    }

    @Test
    void shouldRefuseALastMemberThatIsCutAnywhere() throws IOException {
        byte[] last = gzip("second");
        for (int length = 1; length < last.length; length++) {
            byte[] body = join(gzip("first"), Arrays.copyOf(last, length));

            assertThatThrownBy(() -> read(inPackets(body, 5))).isInstanceOf(EOFException.class);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 10, 13, 18, 21, 22, 25})
    void shouldRefuseALaterMemberWithAChangedByte(int position) throws IOException {
        byte[] last = gzip("second");
        last[position] ^= 6;

        assertThatThrownBy(() -> read(inPackets(join(gzip("first"), last), 5))).hasMessageContaining("not valid gzip");
    }

    @Test
    void shouldAcceptPaddingAndNoOtherBytesAfterTheLastMember() throws IOException {
        assertThat(read(inPackets(join(gzip("text"), "\0\0\r\n".getBytes(UTF_8)), 1)))
                .asString(UTF_8)
                .isEqualTo("text");
        assertThatThrownBy(() -> read(inPackets(join(gzip("text"), "\0\nmore".getBytes(UTF_8)), 1)))
                .hasMessageContaining("not valid gzip");
    }

    @Test
    void shouldNotTakeAFailedReadAfterAMemberForTheEnd() throws IOException {
        InputStream body = new SequenceInputStream(new ByteArrayInputStream(gzip("first")), new InputStream() {
            @Override
            public int read() throws IOException {
                throw new SocketTimeoutException();
            }
        });

        assertThatThrownBy(() -> read(body)).isInstanceOf(SocketTimeoutException.class);
    }

    @ParameterizedTest
    @CsvSource({
        "members, '', 1f8b080000000000000303000000000000000000",
        "a name, 1f8b0808000000000003, 61",
        "blocks, 1f8b0800000000000003, 000000ffff",
        "padding, 1f8b080000000000000303000000000000000000, 00"
    })
    void shouldEndAnEndlessBodyWithoutContent(String endless, String start, String repeated) {
        AtomicLong slowNs = new AtomicLong();

        assertThatThrownBy(() -> read(endless(start, repeated)))
                .as(endless)
                .hasMessageContaining(GzipBody.MAX_OVERHEAD_BYTES + " bytes longer than its content");
        assertThatThrownBy(() -> new GzipBody(
                                endless(start, repeated), () -> slowNs.addAndGet(TimeUnit.SECONDS.toNanos(9)))
                        .read())
                .as(endless)
                .isInstanceOf(SocketTimeoutException.class);
    }

    private static InputStream endless(String start, String repeated) {
        byte[] bytes = HexFormat.of().parseHex(repeated);
        return new SequenceInputStream(new ByteArrayInputStream(HexFormat.of().parseHex(start)), new InputStream() {
            private int sent;

            @Override
            public int read() {
                return bytes[sent++ % bytes.length] & 0xff;
            }
        });
    }

    private static byte[] read(InputStream body) throws IOException {
        return new GzipBody(body, () -> 0).readAllBytes();
    }

    /** Like a socket, it has nothing available between two packets. */
    private static InputStream inPackets(byte[] body, int packetBytes) {
        return new ByteArrayInputStream(body) {
            @Override
            public int read(byte[] into, int from, int most) {
                return super.read(into, from, Math.min(most, packetBytes));
            }

            @Override
            public int available() {
                return 0;
            }
        };
    }

    private static byte[] join(byte[]... parts) {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        Arrays.stream(parts).forEach(all::writeBytes);
        return all.toByteArray();
    }

    private static byte[] gzip(String content) throws IOException {
        return gzip(content.getBytes(UTF_8));
    }

    private static byte[] gzip(byte[] content) throws IOException {
        ByteArrayOutputStream packed = new ByteArrayOutputStream();
        try (GZIPOutputStream gzip = new GZIPOutputStream(packed)) {
            gzip.write(content);
        }
        return packed.toByteArray();
    }
}
