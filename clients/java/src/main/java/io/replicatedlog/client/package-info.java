/**
 * The Java client of the replicated log. Appends messages exactly once and in order, even during a fail-over; reads and
 * follows the log on any node.
 *
 * <p>Published as a separate jar. Depends only on the JDK and Jakarta JSON Processing, not on the packages of the
 * server.
 *
 * <p><b>How it keeps the order.</b> One request is under way at a time. Two would be faster, but the second could be stored
 * first; the log would need sessions of producers. Each append keeps its idempotency key however often it is sent. If a node
 * gives no answer, or a temporary error, the client asks the others at once, and that node again after up to 2 s. The
 * client follows no redirect to the primary, because the name by which nodes know it may not exist where the client runs.
 *
 * <p>Up to 1,000 appends with keys or conditions are lines of one request. The client repeats the lines from the first one
 * without an outcome on. A condition on the whole log ends its request, so conditions on streams are faster. If a
 * proxy does not know such requests, each append takes its own, and the client tries again every 2 s.
 *
 * <p><b>Behind a proxy that buffers events,</b> a follower logs a warning, and continues with reads that wait for entries.
 *
 * <p><b>Where a class belongs.</b> Classes that are not for applications are below {@code internal}, which the module does not
 * export. Appends, retries and subscriptions stay in this package, without being public: they create its exceptions and read its
 * options, and those constructors and methods must not become public.
 *
 * <p>Start with {@link io.replicatedlog.client.LogClient}. Page: {@code docs/develop/java-client.md}.
 */
package io.replicatedlog.client;
