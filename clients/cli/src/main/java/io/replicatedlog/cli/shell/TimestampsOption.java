package io.replicatedlog.cli.shell;

import io.replicatedlog.backup.Cutoff;
import io.replicatedlog.syntax.Age;
import picocli.CommandLine.Option;

/** The option of the commands that delete archived entries by their age. */
public final class TimestampsOption {

    @Option(
            names = Cutoff.TRUST,
            description = "Judge --keep by the entries' timestamps and this machine's clock, without a measured age.")
    boolean isTrusted;

    public Cutoff cutoff(Age keep) {
        return new Cutoff(keep, System.currentTimeMillis(), isTrusted);
    }
}
