/**
 * Lets reads skip what cannot match. The committed log is divided into blocks of about a hundred entries, and a section knows which of its
 * blocks have a {@linkplain io.replicatedlog.search.Terms term}. One look-up per section thus finds the few blocks that a read must
 * examine. Entries without a section are always examined, so a lost or damaged file only costs time.
 *
 * <p>{@link io.replicatedlog.summaries.Summaries} serves readers, and {@link io.replicatedlog.summaries.Summarizer} keeps them up to date.
 * Page: {@code docs/internals/architecture.md}.
 */
package io.replicatedlog.summaries;
