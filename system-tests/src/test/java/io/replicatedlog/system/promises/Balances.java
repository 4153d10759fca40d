package io.replicatedlog.system.promises;

import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.client.Bookmark;
import io.replicatedlog.client.FeedEvent;
import io.replicatedlog.system.promises.Bank.Booking;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/** A projection of all accounts of the {@link Bank}, which checks the sum after each transfer. Thread-safe. */
final class Balances implements Consumer<FeedEvent> {

    private final Map<String, Long> balances = new HashMap<>();
    private final Map<String, Long> newestOffsets = new HashMap<>();
    private final Set<String> transfers = new HashSet<>();
    private String stored = Bookmark.START.toString();

    @Override
    public synchronized void accept(FeedEvent event) {
        assertThat(event).isNotInstanceOf(FeedEvent.Trimmed.class);
        if (event instanceof FeedEvent.Entry entry) {
            Booking booking = Booking.parse(entry.message());
            assertThat(booking.balance()).as("balance in %s", entry).isNotNegative();
            balances.put(entry.stream(), booking.balance());
            newestOffsets.put(entry.stream(), entry.offset());
            if (booking.kind() == Booking.Kind.CREDIT) {
                assertThat(transfers.add(booking.transfer()))
                        .as("%s is new", entry)
                        .isTrue();
                assertThat(balances.values().stream().mapToLong(Long::longValue).sum())
                        .as("sum after %s", entry)
                        .isEqualTo(Bank.SUM);
            }
        }
        stored = event.bookmark().toString();
    }

    synchronized Bookmark bookmark() {
        return Bookmark.parse(stored);
    }

    synchronized Map<String, Long> byAccount() {
        return Map.copyOf(balances);
    }

    synchronized Set<String> transfers() {
        return Set.copyOf(transfers);
    }

    /** Returns the offset below which no account has its newest entry. */
    synchronized long oldestNeeded() {
        return newestOffsets.values().stream().min(Long::compare).orElse(0L);
    }
}
