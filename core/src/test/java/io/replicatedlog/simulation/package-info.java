/**
 * Simulates clusters in one thread and in virtual time. The nodes are those of the product. Their network, disks, processes
 * and clocks are simulated, and fail as the seed of the run determines.
 *
 * <ul>
 *   <li>{@link Simulation} sets up a run of one {@link Kind}.
 *   <li>{@link Node} is a node on its {@link Machine}; {@link NodeFactory} connects the product with the simulation.
 *   <li>{@link FaultSchedule} injects faults into {@linkplain NetworkFaults the network}, {@linkplain ProcessFaults
 *       processes} and {@linkplain DiskFaults disks}, and lets an {@link Operator} act meanwhile.
 *   <li>{@link SlowDisk} and {@link Uplink} make fsyncs and bytes take time; {@link PacedCluster} has them with the real timeouts.
 *   <li>{@link AppendingClient} and {@link ReadingClient} are the clients.
 *   <li>{@link Invariants}, {@link ReplicationInvariants} and {@link LogInvariants} hold at every step.
 *   <li>{@link Recovery} checks the end of a run, with the {@link io.replicatedlog.checker.Checker}.
 *   <li>{@link MutantTest} checks that the simulation finds faults in the product.
 * </ul>
 */
package io.replicatedlog.simulation;
