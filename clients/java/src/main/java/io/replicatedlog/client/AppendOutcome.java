package io.replicatedlog.client;

/**
 * The end of a {@link MessageBatch}.
 *
 * @param first the result of its first message; {@code null} after a failure
 * @param failure {@code null} if the log has stored the messages
 */
record AppendOutcome(Appended first, LogException failure) {}
