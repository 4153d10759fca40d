package io.replicatedlog.log;

import java.util.List;
import org.jetbrains.lincheck.datastructures.IntGen;
import org.jetbrains.lincheck.datastructures.ModelCheckingOptions;
import org.jetbrains.lincheck.datastructures.Operation;
import org.jetbrains.lincheck.datastructures.Options;
import org.jetbrains.lincheck.datastructures.Param;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/** Checks that concurrent operations on a log have the same results as in some sequential order. */
@Param(name = "offset", gen = IntGen.class, conf = "0:3")
@Isolated("Lincheck instruments the classes of this process")
public abstract class LogLinearizabilityContract {

    protected final Log log;

    protected LogLinearizabilityContract(Log log) {
        this.log = log;
    }

    @Test
    void shouldBeLinearizable() {
        strategy()
                .iterations(1)
                .threads(2)
                .actorsPerThread(3)
                .invocationsPerIteration(100)
                .check(getClass());
    }

    /** The strategy that chooses interleavings. */
    protected Options<?, ?> strategy() {
        return new ModelCheckingOptions();
    }

    @Operation
    public long append() {
        return log.append(1, 0, new byte[0], List.of(new byte[1]));
    }

    /** @return the offset after the last entry that was read */
    @Operation
    public long read(@Param(name = "offset") int from) {
        return log.read(from, 10, 1_000).end();
    }

    @Operation
    public void truncate(@Param(name = "offset") int end) {
        log.truncate(end);
    }

    @Operation
    public long end() {
        return log.end();
    }
}
