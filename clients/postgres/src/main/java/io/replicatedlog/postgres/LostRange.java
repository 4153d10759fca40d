package io.replicatedlog.postgres;

import static io.replicatedlog.postgres.Work.answer;

import io.replicatedlog.client.Bookmark;
import io.replicatedlog.client.Feed;
import io.replicatedlog.client.Level;
import io.replicatedlog.client.LogReplacedException;
import io.replicatedlog.client.RefusedException;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The entries below a table's position that a restore or a snapshot rollback has lost, as the log itself names them.
 *
 * @param fork the first lost offset, in the present log
 * @param before the table's position
 */
public record LostRange(Bookmark fork, long before) {

    /** @return empty unless the log rejects the position and knows where the histories part */
    public static Optional<LostRange> below(Bookmark position, Feed feed) {
        Bookmark present = answer(feed.readEnd(Level.LINEARIZABLE)).next();
        OptionalLong named = lostFrom(position, feed);
        if (named.isEmpty()) {
            return Optional.empty();
        }
        long fork = Math.min(named.getAsLong(), position.offset());
        // A rollback before the restore may have lost more, which only the last entry shows.
        long earlier = lostFrom(position.at(fork).withLastEntry(position.lastEntry()), feed)
                .orElse(fork);
        return Optional.of(new LostRange(present.at(Math.min(fork, earlier)), position.offset()));
    }

    private static OptionalLong lostFrom(Bookmark position, Feed feed) {
        try {
            answer(feed.read(position, 1, Level.LINEARIZABLE));
        } catch (LogReplacedException e) {
            return e.lostFrom();
        } catch (RefusedException e) {
            e.start().orElseThrow(() -> e); // the caller's next read meets the trim
        }
        return OptionalLong.empty();
    }

    /** True if the table has only seen a lost entry beyond its position. */
    public boolean isEmpty() {
        return fork.offset() == before;
    }

    @Override
    public String toString() {
        return "The log has lost the entries from offset " + fork.offset() + " to before " + before;
    }
}
