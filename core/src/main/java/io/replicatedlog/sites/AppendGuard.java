package io.replicatedlog.sites;

import io.replicatedlog.protocol.SiteReport;
import io.replicatedlog.protocol.SiteReport.Copy;
import io.replicatedlog.runtime.ReadOnlyMode.Cause;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Keeps a node read-only while the other site may have the log that counts. Thread-safe. */
final class AppendGuard {

    /** A starting node asks the other site so often, because its very first call may time out while the JVM loads classes. */
    private static final int FIRST_CALLS = 2;

    private final SiteParts parts;
    private final Contacts contacts;
    private final Supplier<SiteReport> ownReport;

    /** Acts on the answers of the other site, and may wait for the disk. */
    private final Consumer<List<SiteReport>> listener;

    /** Set once the first calls to the other site have ended. */
    private volatile boolean hasAsked;

    AppendGuard(
            SiteParts parts, Contacts contacts, Supplier<SiteReport> ownReport, Consumer<List<SiteReport>> listener) {
        this.parts = parts;
        this.contacts = contacts;
        this.ownReport = ownReport;
        this.listener = listener;
    }

    /** A site that returns after a takeover is fenced before it accepts an append, if it reaches the new one. */
    void start() {
        parts.readOnlyMode().enter(Cause.SITE, "checking whether the other site has taken over");
        ask(FIRST_CALLS);
    }

    private void ask(int calls) {
        contacts.askOtherSite()
                .thenAcceptAsync(
                        answers -> {
                            listener.accept(answers);
                            if (answers.isEmpty() && calls > 1) {
                                ask(calls - 1);
                            } else {
                                hasAsked = true;
                                check();
                            }
                        },
                        parts.environment().disk());
    }

    /** A site that has lost its disks must not begin a second log beside the copy at the other site. */
    void check() {
        if (hasAsked) {
            unrelatedLog()
                    .ifPresentOrElse(
                            theirs -> parts.readOnlyMode()
                                    .enter(
                                            Cause.SITE,
                                            "the other site has the entries of log " + theirs.logId()
                                                    + ", and this node has none"),
                            () -> parts.readOnlyMode().leave(Cause.SITE));
        }
    }

    /** Empty unless this node has no entries. */
    private Optional<Copy> unrelatedLog() {
        if (parts.log().end() > 0) {
            return Optional.empty();
        }
        Optional<Copy> own = ownReport.get().copy();
        return contacts.otherSite().stream()
                .flatMap(node -> contacts.of(node).report().flatMap(SiteReport::copy).stream())
                .filter(theirs -> theirs.committed() > 0
                        && own.filter(copy -> copy.sharedWith(theirs).isPresent())
                                .isEmpty())
                .findFirst();
    }
}
