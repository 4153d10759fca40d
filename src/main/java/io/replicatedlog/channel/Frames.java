package io.replicatedlog.channel;

import io.replicatedlog.identity.Members;
import io.replicatedlog.log.RecordFormat;
import io.replicatedlog.protocol.Acknowledgement;
import io.replicatedlog.protocol.NodeTimes;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Optional;
import java.util.UUID;

/**
 * The format of a channel. A frame is its length as a big-endian int32, and that many bytes: a
 * {@link io.replicatedlog.protocol.Batch}, or an acknowledgement. Bytes behind an acknowledgement are ignored.
 *
 * <pre>
 *  0  int64   node id, upper half
 *  8  int64   node id, lower half
 * 16  int64   end
 * 24  int64   refill
 * 32  int64   epoch of the members' version; -1 without members
 * 40  int64   counter of the members' version
 * 48  uint8   0
 * 49  uint8   the newest version of records that the node reads
 * 50  int32   storeMs and fsyncMs of {@link NodeTimes}
 * 58  int32   0 and -1
 * 66  int32   turn of the members' version; left out if it is 0
 * </pre>
 */
public final class Frames {

    /** An incompatible format needs another media type. */
    public static final String MEDIA_TYPE = "application/vnd.replicated-log.channel";

    static final int MAX_BYTES = 64 * 1024;

    private static final int ACKNOWLEDGEMENT_BYTES = 66;
    private static final int TIMES_AT = 50;
    private static final Members.Version WITHOUT_MEMBERS = new Members.Version(-1, 0);

    private Frames() {}

    /** Sends a frame with one write, so that it needs one packet. */
    static void write(OutputStream out, byte[] frame) throws IOException {
        out.write(ByteBuffer.allocate(Integer.BYTES + frame.length)
                .putInt(frame.length)
                .put(frame)
                .array());
        out.flush();
    }

    /** @throws IOException also if the frame is incomplete or too long */
    static byte[] read(InputStream in) throws IOException {
        int length = ByteBuffer.wrap(read(in, Integer.BYTES)).getInt();
        if (length < 0 || length > MAX_BYTES) {
            throw new IOException("Invalid length of a frame: " + length);
        }
        return read(in, length);
    }

    private static byte[] read(InputStream in, int length) throws IOException {
        byte[] bytes = new byte[length];
        if (in.readNBytes(bytes, 0, length) < length) {
            throw new EOFException("The channel has ended");
        }
        return bytes;
    }

    static byte[] of(Acknowledgement answer) {
        Members.Version members = answer.members().orElse(WITHOUT_MEMBERS);
        NodeTimes times = answer.times();
        byte[] frame = ByteBuffer.allocate(ACKNOWLEDGEMENT_BYTES + Integer.BYTES)
                .putLong(answer.node().getMostSignificantBits())
                .putLong(answer.node().getLeastSignificantBits())
                .putLong(answer.end())
                .putLong(answer.refill())
                .putLong(members.epoch())
                .putLong(members.counter())
                .put((byte) 0)
                .put((byte) RecordFormat.VERSION)
                .putInt(times.storeMs())
                .putInt(times.fsyncMs())
                .putInt(0)
                .putInt(-1)
                .putInt(members.turn())
                .array();
        return members.turn() > 0 ? frame : Arrays.copyOf(frame, ACKNOWLEDGEMENT_BYTES);
    }

    static Acknowledgement acknowledgement(byte[] frame) throws IOException {
        if (frame.length < ACKNOWLEDGEMENT_BYTES) {
            throw new IOException("An acknowledgement has only " + frame.length + " bytes");
        }
        ByteBuffer in = ByteBuffer.wrap(frame);
        int turn = frame.length < ACKNOWLEDGEMENT_BYTES + Integer.BYTES ? 0 : in.getInt(ACKNOWLEDGEMENT_BYTES);
        return new Acknowledgement(
                new UUID(in.getLong(), in.getLong()),
                in.getLong(),
                in.getLong(),
                Optional.of(new Members.Version(turn, in.getLong(), in.getLong()))
                        .filter(version -> version.epoch() >= 0),
                new NodeTimes(in.position(TIMES_AT).getInt(), in.getInt()));
    }
}
