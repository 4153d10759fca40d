package io.replicatedlog.summaries;

import io.replicatedlog.log.LastEntry;
import java.util.UUID;

/**
 * The history that summaries were made of. They are valid in any log that has this entry, because all entries before it are then the same.
 *
 * @param last committed, and not before any summarized entry or any erasure that has left terms out
 */
record Origin(UUID logId, LastEntry last) {}
