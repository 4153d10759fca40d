package io.replicatedlog.client;

/**
 * The result of a successful append.
 *
 * @param offset the offset of the message in the log
 * @param w the number of nodes, including the primary, that had to store the message
 * @param acks the number of nodes that had stored the message when the log answered
 */
public record Appended(long offset, int w, int acks) {}
