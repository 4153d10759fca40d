package io.replicatedlog.postgres.messaging;

import io.replicatedlog.client.consumer.Delivery;
import io.replicatedlog.client.consumer.ErasedEntries;

/** An entry, with the claim under which the inbox records it. */
record ClaimedDelivery(Delivery entry, InboxClaim claim) implements Delivery {

    @Override
    public String message() {
        return entry.message();
    }

    @Override
    public String stream() {
        return entry.stream();
    }

    @Override
    public String by() {
        return entry.by();
    }

    @Override
    public boolean erasure() {
        return entry.erasure();
    }

    @Override
    public ErasedEntries erased() {
        return entry.erased();
    }

    @Override
    public long offset() {
        return entry.offset();
    }

    @Override
    public long timestamp() {
        return entry.timestamp();
    }

    @Override
    public String logId() {
        return entry.logId();
    }

    @Override
    public long generation() {
        return entry.generation();
    }

    @Override
    public int attempt() {
        return entry.attempt();
    }

    @Override
    public String toString() {
        return entry.toString();
    }

    @Override
    public void append(String stream, String message) {
        throw new IllegalStateException(
                "An inbox handler cannot append through its entry, because a crash after the commit would lose the message. Use an Outbox");
    }
}
