package io.replicatedlog.system.faults;

import io.replicatedlog.system.faults.ThrottledCluster.Host;
import io.replicatedlog.system.fixture.Metrics;
import java.util.List;

/** The epoch that each of some nodes knows, and the elections that they have started. */
record Elections(List<Long> epochs, double started) {

    static final String METRIC = "replicatedlog_elections_total";

    static Elections of(List<Host> hosts) {
        List<Long> epochs = hosts.stream()
                .map(host -> host.admin().cluster().getJsonNumber("epoch").longValue())
                .toList();
        return new Elections(epochs, startedBy(hosts));
    }

    /** A node may lack the metric until its first election. */
    static double startedBy(List<Host> hosts) {
        return hosts.stream()
                .map(host -> Metrics.of(host.admin()))
                .filter(metrics -> metrics.names().contains(METRIC))
                .mapToDouble(metrics -> metrics.value(METRIC))
                .sum();
    }
}
