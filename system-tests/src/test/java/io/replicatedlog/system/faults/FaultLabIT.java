package io.replicatedlog.system.faults;

import io.replicatedlog.system.faults.FaultLab.Fault;
import io.replicatedlog.system.fixture.Alone;
import io.replicatedlog.system.fixture.OutsidePrograms;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Isolated;

/** Some faults of {@code ./lab torture}, one after the other. */
@Timeout(value = 7, unit = TimeUnit.MINUTES)
@Isolated("it keeps every processor busy, and recovery has a limit")
@Alone
@OutsidePrograms
class FaultLabIT {

    @Test
    void shouldKeepItsGuaranteesDuringNetworkProcessDiskAndClockFaults() throws IOException {
        try (FaultLab lab = FaultLab.start("fault-lab", new Random(1))) {
            // The summary names the faults that this machine does not allow.
            for (Set<Fault> faults : List.of(
                    Set.of(Fault.ANSWERS_HELD),
                    Set.of(Fault.ANSWERS_LOST, Fault.FORCES_SLOW),
                    Set.of(Fault.CLIENT_ANSWERS_LOST, Fault.PACKETS_LOST, Fault.PACKETS_REPEATED),
                    Set.of(Fault.CONNECTIONS_RESET),
                    Set.of(Fault.BOTH_BLACK_HOLES),
                    Set.of(Fault.PRIMARY_FROZEN),
                    Set.of(Fault.UPLINKS_THIN, Fault.DISKS_SLOW, Fault.SECONDARY_DISKS_STALL),
                    Set.of(Fault.PRIMARY_PARTITIONED),
                    Set.of(Fault.PRIMARY_FLAPS),
                    Set.of(Fault.LOOKUPS_HANG),
                    Set.of(Fault.ERASED, Fault.FORCES_FAIL),
                    Set.of(Fault.BIT_FLIPPED, Fault.TRIMMED),
                    Set.of(Fault.MEMBER_LEAVES_AND_RETURNS),
                    Set.of(Fault.DISK_FULL),
                    Set.of(Fault.DISKS_FULL),
                    Set.of(Fault.LARGE_PACKETS_LOST),
                    Set.of(Fault.PRIMARY_LARGE_PACKETS_LOST),
                    Set.of(Fault.NODE_PARTITIONED, Fault.CLOCK_AN_HOUR_AHEAD),
                    Set.of(Fault.PRIMARY_KILLED, Fault.CLOCK_AN_HOUR_BEHIND))) {
                Set<Fault> possible = new HashSet<>(faults);
                possible.retainAll(lab.possible());
                lab.inject(possible);
            }
            lab.judge();
            System.out.println(lab.summary());
        }
    }
}
