package io.replicatedlog.api;

import io.replicatedlog.mutants.MutantContract;

/** The mutants of the appends that a node holds during a failover. */
class MutantTest extends MutantContract {

    @Override
    protected String folder() {
        return "src/test/resources/mutants";
    }
}
