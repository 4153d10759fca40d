/**
 * A standby site: nodes that fetch committed records from the members, and can replace them.
 *
 * <p>The list of members says which site is active. A standby node stores a list without its own site, so it neither votes nor stands. Each
 * change of sites gives the list a higher <em>turn</em>, which outranks all epochs. Nodes tell each other their lists ({@link
 * io.replicatedlog.sites.Contacts}), and {@link io.replicatedlog.sites.Succession} decides what follows from that.
 *
 * <p>A <em>switch</em> is an entry. No primary appends behind it in the old turn, and the new list is stored only once it is committed. A
 * <em>takeover</em> forks the log at one node. Either way, an ordinary election follows, which only a node with the whole log can win.
 */
package io.replicatedlog.sites;
