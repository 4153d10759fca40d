package io.replicatedlog.api;

import io.replicatedlog.identity.Lineage;
import jakarta.json.bind.annotation.JsonbPropertyOrder;
import java.util.List;

/** A restored log has the entries of an ancestor below an offset. */
@JsonbPropertyOrder({"logId", "offset"})
public record ForkDocument(String logId, long offset) {

    /** The oldest ancestor first. */
    public static List<ForkDocument> of(Lineage lineage) {
        return lineage.forks().stream()
                .map(fork -> new ForkDocument(fork.logId().toString(), fork.offset()))
                .toList();
    }
}
