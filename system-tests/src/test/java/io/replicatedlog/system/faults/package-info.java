/**
 * Injects one or several faults at a time into real nodes and the links between them, and checks the outcomes of the appends:
 * links, networks, disks, clocks, forces; the fault lab, and the long runs ({@code ./lab torture}, {@code ./lab restores},
 * {@code ./lab soak}).
 */
package io.replicatedlog.system.faults;
