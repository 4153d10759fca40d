package io.replicatedlog.protocol;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.replicatedlog.identity.Epoch;
import io.replicatedlog.identity.Holdings;
import io.replicatedlog.identity.Lineage;
import io.replicatedlog.identity.Members;
import io.replicatedlog.log.CorruptRecordException;
import io.replicatedlog.log.RecordFormat;
import io.replicatedlog.log.Records;
import java.net.URI;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/**
 * One replication request of the primary to a secondary: the primary's identity and position, the epoch of the
 * preceding entry, and records. Big-endian:
 *
 * <pre>
 *  0  int32   magic "RLB7"; "RLB8" or "RLB9" if the log uses records of version 2 or 3; "RLB:" for version 3 and ancestors
 *  4  int64   log id, upper half
 * 12  int64   log id, lower half
 * 20  int64   epoch of the primary
 * 28  int64   epoch of the entry before the first record; 0 for none
 * 36  int64   committed offset
 * 44  int64   offset at which the epoch started
 * 52  int64   end of the primary's log
 * 60  int64   start of the primary's log
 * 68  int64   confirmed refill of the receiver; 0 for none
 * 76  int64   node id of the primary, upper half
 * 84  int64   node id of the primary, lower half
 * 92  int64   offset of the first record
 * 100 uint8   number of nodes with an acknowledged offset in this epoch
 * 101 uint16  length of the primary's URL
 * 103 int32   length of the members as text; 0 if they are left out
 * 107 bytes   the id and acknowledged offset of each such node (3 int64), the URL, the members, the
 *             {@linkplain Lineage#writeTo lineage} if there are ancestors, then records to the end, in the format of {@link io.replicatedlog.log.RecordFormat}
 * </pre>
 *
 * @param currentEpoch the epoch of the primary
 * @param previousEpoch the epoch of the entry before the first record; 0 for none
 * @param committed a majority has every entry below it
 * @param start the offset at which the epoch started: entries from here on were appended in it
 * @param end the end of the primary's log when the batch was built; at least that of the records
 * @param logStart the start of the primary's log: entries below it were trimmed. At most the committed offset, and that
 *     of the first record
 * @param acknowledged by node id, the offset below which the secondary has acknowledged everything in this epoch. A
 *     secondary with less has lost entries. At most {@link Members#MOST} nodes
 * @param confirmed the refill of the receiver that enough members have confirmed; 0 for none
 * @param node the node id of the primary
 * @param primary the URL of the primary
 * @param members of the log; empty if the receiver already has them
 * @param recordVersion the version of records that the log uses
 * @param records may be empty: the batch is then a heartbeat, or a request for the secondary's position
 * @param lineage of the log. Every batch has it, so that no node knows the id of a log without its ancestors
 */
public record Batch(
        Epoch currentEpoch,
        long previousEpoch,
        long committed,
        long start,
        long end,
        long logStart,
        Map<UUID, Long> acknowledged,
        long confirmed,
        UUID node,
        URI primary,
        Optional<Members> members,
        int recordVersion,
        Records records,
        Lineage lineage) {

    /** Creates a batch of a log without ancestors. */
    public Batch(
            Epoch currentEpoch,
            long previousEpoch,
            long committed,
            long start,
            long end,
            long logStart,
            Map<UUID, Long> acknowledged,
            long confirmed,
            UUID node,
            URI primary,
            Optional<Members> members,
            int recordVersion,
            Records records) {
        this(
                currentEpoch,
                previousEpoch,
                committed,
                start,
                end,
                logStart,
                acknowledged,
                confirmed,
                node,
                primary,
                members,
                recordVersion,
                records,
                Lineage.NONE);
    }

    /** The media type of the binary form. */
    public static final String MEDIA_TYPE = "application/vnd.replicated-log.batch";

    /** The media type of records by themselves. */
    public static final String RECORDS_MEDIA_TYPE = "application/vnd.replicated-log.records";

    private static final int MAGIC = 0x524C4237;
    private static final int MAGIC_WITH_LINEAGE = MAGIC + 3;
    private static final int FIXED_BYTES = 107;
    private static final int NODE_BYTES = 24;

    /** The acknowledged offsets of the secondaries. */
    public Holdings holdings() {
        Map<UUID, Long> ends = new HashMap<>(acknowledged);
        if (committed > 0) {
            ends.put(node, committed); // the primary is part of each majority that commits
        }
        return new Holdings(currentEpoch, start, ends);
    }

    /** The same batch as a heartbeat at the offset of its first record. */
    public Batch withoutRecords() {
        return new Batch(
                currentEpoch,
                previousEpoch,
                committed,
                start,
                end,
                logStart,
                acknowledged,
                confirmed,
                node,
                primary,
                members,
                recordVersion,
                Records.empty(records.first()),
                lineage);
    }

    /** The binary form. */
    public byte[] encode() {
        byte[] url = primary.toString().getBytes(UTF_8);
        byte[] list = members.map(Members::text).orElse("").getBytes(UTF_8);
        int size = FIXED_BYTES + acknowledged.size() * NODE_BYTES + url.length + list.length + records.sizeInBytes();
        ByteBuffer out = ByteBuffer.allocate(lineage.isEmpty() ? size : size + lineage.sizeInBytes())
                .putInt(lineage.isEmpty() ? MAGIC + recordVersion - 1 : MAGIC_WITH_LINEAGE)
                .putLong(currentEpoch.logId().getMostSignificantBits())
                .putLong(currentEpoch.logId().getLeastSignificantBits())
                .putLong(currentEpoch.number())
                .putLong(previousEpoch)
                .putLong(committed)
                .putLong(start)
                .putLong(end)
                .putLong(logStart)
                .putLong(confirmed)
                .putLong(node.getMostSignificantBits())
                .putLong(node.getLeastSignificantBits())
                .putLong(records.first())
                .put((byte) acknowledged.size())
                .putShort((short) url.length)
                .putInt(list.length);
        acknowledged.forEach((holder, offset) -> out.putLong(holder.getMostSignificantBits())
                .putLong(holder.getLeastSignificantBits())
                .putLong(offset));
        out.put(url).put(list);
        return (lineage.isEmpty() ? out : lineage.writeTo(out))
                .put(records.bytes())
                .array();
    }

    /**
     * Reads the binary form, and checks every record.
     *
     * @throws CorruptRecordException if the bytes are not a valid batch; the message says why
     */
    public static Batch decode(byte[] bytes) throws CorruptRecordException {
        try {
            ByteBuffer in = ByteBuffer.wrap(bytes);
            int magic = in.getInt();
            int recordVersion = magic == MAGIC_WITH_LINEAGE ? RecordFormat.VERSION : magic - MAGIC + 1;
            if (recordVersion < 1 || recordVersion > RecordFormat.VERSION) {
                throw new CorruptRecordException(
                        "not a batch: it does not start with \"RLB7\", \"RLB8\", \"RLB9\" or \"RLB:\"");
            }
            Epoch currentEpoch = new Epoch(new UUID(in.getLong(), in.getLong()), in.getLong());
            long previousEpoch = in.getLong();
            long committed = in.getLong();
            long start = in.getLong();
            long end = in.getLong();
            long logStart = in.getLong();
            long confirmed = in.getLong();
            UUID node = new UUID(in.getLong(), in.getLong());
            long first = in.getLong();
            int holders = Byte.toUnsignedInt(in.get());
            byte[] url = new byte[Short.toUnsignedInt(in.getShort())];
            int listLength = in.getInt();
            if (listLength < 0 || listLength > in.remaining()) {
                throw new CorruptRecordException("truncated batch: " + bytes.length + " bytes");
            }
            Map<UUID, Long> acknowledged = new HashMap<>();
            for (int i = 0; i < holders; i++) {
                acknowledged.put(new UUID(in.getLong(), in.getLong()), in.getLong());
            }
            byte[] list = new byte[listLength];
            in.get(url).get(list);
            Lineage lineage = magic == MAGIC_WITH_LINEAGE ? Lineage.readFrom(in) : Lineage.NONE;
            boolean isNegative = (previousEpoch | committed | start | end | logStart | first) < 0
                    || holders > 0 && Collections.min(acknowledged.values()) < 0;
            if (currentEpoch.number() < 1 || isNegative || start > end) {
                throw new CorruptRecordException(
                        "invalid batch: a negative number, an epoch below 1, or an epoch start beyond the log's end");
            }
            if (logStart > committed || logStart > first) {
                throw new CorruptRecordException(
                        "invalid batch: the log starts beyond the committed offset, or beyond the first record");
            }
            Records records = Records.parse(first, in);
            if (!records.isEmpty()
                    && (records.epochAt(first) < previousEpoch
                            || records.epochAt(records.end() - 1) > currentEpoch.number())) {
                throw new CorruptRecordException(
                        "invalid batch: a record's epoch is below the previous one, or above the primary's");
            }
            if (records.end() > end && !records.isEmpty()) {
                throw new CorruptRecordException("invalid batch: records beyond the end of the primary's log");
            }
            URI primary = URI.create(new String(url, UTF_8));
            if (primary.getHost() == null
                    || !"http".equals(primary.getScheme()) && !"https".equals(primary.getScheme())) {
                throw new CorruptRecordException("invalid primary URL in batch");
            }
            Optional<Members> members =
                    list.length == 0 ? Optional.empty() : Optional.of(Members.parse(new String(list, UTF_8)));
            return new Batch(
                    currentEpoch,
                    previousEpoch,
                    committed,
                    start,
                    end,
                    logStart,
                    acknowledged,
                    confirmed,
                    node,
                    primary,
                    members,
                    recordVersion,
                    records,
                    lineage);
        } catch (BufferUnderflowException e) {
            throw new CorruptRecordException("truncated batch: " + bytes.length + " bytes");
        } catch (IllegalArgumentException e) {
            throw new CorruptRecordException("invalid primary URL, members or lineage in batch");
        }
    }
}
