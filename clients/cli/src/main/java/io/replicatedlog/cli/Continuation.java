package io.replicatedlog.cli;

import io.replicatedlog.cli.audit.Forks;
import io.replicatedlog.cli.audit.Leaf;
import io.replicatedlog.cli.audit.Sealer;
import io.replicatedlog.cli.audit.Words;
import io.replicatedlog.cli.calls.LeafPages;
import io.replicatedlog.cli.calls.LeafPages.Source;
import io.replicatedlog.cli.shell.CommandFailure;
import io.replicatedlog.client.FeedPage;
import io.replicatedlog.client.internal.http.History;
import java.io.IOException;
import java.util.Optional;
import java.util.OptionalLong;

/** Decides at which offset a log continues the evidence. Whatever a node says of its ancestors, it must also show the last sealed entry. */
final class Continuation {

    private final Source source;
    private final FeedPage head;
    private final Sealer sealer;
    private final Forks forks;
    private final History sealed;
    private final History present;

    /** The offset below which the nodes claim to have the sealed log; empty for an unrelated log. */
    private final OptionalLong shared;

    Continuation(Source source, FeedPage head, Sealer sealer) {
        this.source = source;
        this.head = head;
        this.sealer = sealer;
        String id = head.next().logId();
        this.forks = sealer.forks().with(History.of(id));
        this.present = forks.of(id);
        this.sealed = id.isEmpty() || sealer.logId().isEmpty() ? present : forks.of(sealer.logId());
        this.shared = present.sharedWith(sealed);
    }

    /** Those of the evidence, and those of the log. */
    Forks forks() {
        return forks;
    }

    /**
     * The offset from which to seal without an auditor's decision. It is below the end of the evidence if a restore has lost only
     * entries of other streams.
     *
     * @throws CommandFailure if the auditor must decide
     */
    long unasked() throws IOException {
        if (isAncestor()) {
            throw new CommandFailure("The nodes have log " + present.logId()
                    + ", but the evidence has continued in log "
                    + sealed.logId() + ", which was restored from it. First check --url; if that restore was only a"
                    + " drill, go back with --accept-replaced " + sharedEnd());
        }
        Optional<String> loss = loss();
        if (loss.isPresent()) {
            throw new CommandFailure("The log was replaced: " + loss.get()
                    + ". Run audit verify; to continue, use --accept-replaced " + sharedEnd());
        }
        Optional<String> difference = differenceAt(sharedEnd());
        boolean isUnrelated = shared.isEmpty() && sealer.end() > 0;
        if (difference.isPresent() || isUnrelated) {
            throw new CommandFailure("The log was replaced: "
                    + difference.orElse("it has another id, " + present.logId())
                    + (isUnrelated ? ". The evidence is of log " + sealed.logId() + ", so first check --url" : "")
                    + ". Run audit verify; to continue, use --accept-replaced with the lowest offset that differs or"
                    + " was removed" + (difference.isEmpty() ? ", or with " + sealer.end() + " if there is none" : ""));
        }
        return sharedEnd();
    }

    /** @throws CommandFailure unless the auditor may have the log sealed again from this offset on */
    long accepted(long from) throws IOException {
        Optional<String> earlier = from > sealer.end()
                ? Optional.of("the sealed entries end at offset " + sealer.end())
                : from > sharedEnd() && loss().isPresent() ? loss() : differenceAt(from);
        if (earlier.isPresent()) {
            throw new CommandFailure("--accept-replaced " + from + " is too high: " + earlier.get());
        }
        boolean isReplaced =
                !present.equals(sealed) || differenceAt(sealer.end()).isPresent();
        if (!isReplaced && (from == sealer.end() || !needsNewLeaf(from))) {
            throw new CommandFailure("--accept-replaced " + from + " has nothing to accept: no sealed entry differs"
                    + " at that offset. Name the lowest offset that differs, or seal without the option");
        }
        if (from < sealer.end() && head.start() >= head.committed()) {
            throw new CommandFailure("The new log is empty; accept the replacement when the log has an entry");
        }
        return Math.min(from, sharedEnd());
    }

    private boolean isAncestor() {
        return !present.equals(sealed) && sealed.continues(present.logId());
    }

    /** The end of the evidence, or an earlier fork. */
    private long sharedEnd() {
        return Math.min(sealer.end(), shared.orElse(Long.MAX_VALUE));
    }

    /** Names the sealed entries beyond the fork. */
    private Optional<String> loss() throws IOException {
        return sealer.leafBefore(sealer.end())
                .filter(last -> last.offset() >= sharedEnd())
                .map(last -> Words.entries(sharedEnd(), last.offset() + 1) + " lost after the seal, because log "
                        + present.logId() + " has those of log " + sealed.logId() + " only before a fork at offset "
                        + sharedEnd());
    }

    /** Tests that the log reaches an offset, and that the entry before is the sealed one, if both still exist. */
    private Optional<String> differenceAt(long offset) throws IOException {
        if (head.committed() < offset) {
            return Optional.of("the log ends at offset " + head.committed() + ", not at " + offset + " or later");
        }
        Optional<Leaf> last = sealer.leafBefore(offset);
        return last.isPresent() && differs(entryAt(last.get().offset()))
                ? Optional.of("entry " + last.get().offset() + " is not what was sealed")
                : Optional.empty();
    }

    private LeafPages.Page entryAt(long offset) {
        return source.pages(head, 0, offset, offset + 1).next();
    }

    /** Returns whether the log still has the offset of a page, and not what was sealed there. */
    private boolean differs(LeafPages.Page page) throws IOException {
        return page.leaves().isEmpty()
                ? page.start() == page.from() && sealer.leafAt(page.from()).isPresent()
                : !sealer.hasSealed(page.leaves().get(0));
    }

    /** As {@link #differs}, and also true for an erasure that release 0.3.0 has sealed as a message. */
    private boolean needsNewLeaf(long offset) throws IOException {
        LeafPages.Page page = entryAt(offset);
        return differs(page)
                || !page.leaves().isEmpty() && sealer.lacksErasure(page.leaves().get(0));
    }
}
