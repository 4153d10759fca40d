package io.replicatedlog.idempotency;

import java.util.List;
import java.util.OptionalLong;

/**
 * The parts of an append that decide whether it repeats an earlier one.
 *
 * @param key the client's idempotency key; not empty
 * @param since for a repeated append: an earlier append under this key cannot lie below this offset
 * @param streams the name of the stream of each message, {@code ""} for none; may be empty if no message has one
 */
public record KeyedAppend(String key, OptionalLong since, List<byte[]> messages, List<String> streams) {}
