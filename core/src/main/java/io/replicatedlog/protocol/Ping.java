package io.replicatedlog.protocol;

import io.replicatedlog.identity.Members;
import java.util.Optional;
import java.util.UUID;

/**
 * A call that exchanges two {@link NodeReport}s. It waits for no disk and no batch, and neither side stores it.
 *
 * @param logId the log that the sender holds or follows; empty for none
 * @param members as the sender knows them; empty if unknown
 * @param epoch that the sender is working on as a candidate or as the primary, which keeps the receiver from starting an election;
 *     {@link #NO_EPOCH} for none
 * @param tripMs of the sender's last ping to this receiver; {@link Timing#UNKNOWN} if that has failed
 * @param isPadded whether the ping and its response have {@link #PADDING_BYTES} more, so that they fail where full packets are lost
 */
public record Ping(
        NodeReport sender, Optional<UUID> logId, Optional<Members> members, long epoch, long tripMs, boolean isPadded) {

    public static final long NO_EPOCH = 0;

    /** More than the usual MTU of 1,500 bytes. */
    public static final int PADDING_BYTES = 2_000;
}
