package io.replicatedlog.erasure;

import io.replicatedlog.mutants.MutantContract;

/** The mutants that {@link ErasureModelTest} catches. */
class MutantTest extends MutantContract {

    @Override
    protected String folder() {
        return "clients/cli/src/test/resources/mutants";
    }
}
