/**
 * System tests: they start, kill, freeze and restart real Liberty processes, on loopback or in network namespaces, and call
 * them over HTTP as clients do. {@code fixture} depends on no other package here; {@code faults} uses it; {@code promises},
 * {@code security}, {@code operation} and {@code benchmark} use both, and never each other.
 */
package io.replicatedlog.system;
