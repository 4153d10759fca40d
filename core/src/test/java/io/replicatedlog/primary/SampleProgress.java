package io.replicatedlog.primary;

import static java.util.Collections.nCopies;

import io.replicatedlog.log.Records;
import io.replicatedlog.primary.ReplicationProgress.Answer;
import io.replicatedlog.primary.ReplicationProgress.Call;
import io.replicatedlog.protocol.Acknowledgement;
import java.util.UUID;

/** The steps of a call that does not overlap others. */
final class SampleProgress {

    private SampleProgress() {}

    /** Sends a reserved call with so many entries, and answers it. */
    static Answer answer(ReplicationProgress progress, long nowMs, Call call, int sent, long heldEnd, long end) {
        progress.sent(nowMs, records(call.from(), sent, 1));
        return progress.acknowledged(nowMs, call, new Acknowledgement(new UUID(9, 1), heldEnd, 0), 0, end);
    }

    static Records records(long first, int count, int bytesEach) {
        return count == 0
                ? Records.empty(first)
                : Records.encode(first, 1, 0, nCopies(count, new byte[0]), nCopies(count, new byte[bytesEach]));
    }
}
