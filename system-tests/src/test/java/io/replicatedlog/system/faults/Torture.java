package io.replicatedlog.system.faults;

import io.replicatedlog.system.faults.FaultLab.Fault;
import java.io.IOException;
import java.time.LocalTime;
import java.util.EnumSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Injects random faults for a given time: {@code ./lab torture MINUTES [SEED]}. */
class Torture {

    @Test
    void shouldKeepItsGuaranteesDuringRandomFaults() throws IOException {
        long minutes = Long.getLong("torture.minutes", 5);
        long seed = Long.getLong("torture.seed", System.nanoTime() % 1_000_000);
        Random random = new Random(seed);
        System.out.printf("torture: %d minutes with seed %d%n", minutes, seed);
        try (FaultLab lab = FaultLab.start("torture", random)) {
            try {
                long until = System.nanoTime() + TimeUnit.MINUTES.toNanos(minutes);
                List<Fault> possible = List.copyOf(lab.possible());
                while (System.nanoTime() < until) {
                    Set<Fault> faults = EnumSet.noneOf(Fault.class);
                    for (int more = 1 + random.nextInt(3); more > 0; more--) {
                        faults.add(possible.get(random.nextInt(possible.size())));
                    }
                    if (random.nextInt(3) == 0) { // more often than other faults, so that rewrites meet each of them
                        faults.add(Fault.ERASED);
                    }
                    if (random.nextInt(4) == 0
                            && possible.contains(Fault.PRIMARY_CUT_OFF)) { // few others show a false refusal
                        faults.add(Fault.PRIMARY_CUT_OFF);
                    }
                    if (random.nextInt(4) == 0
                            && possible.contains(Fault.NO_DESCRIPTORS)) { // its harm shows in later faults
                        faults.add(Fault.NO_DESCRIPTORS);
                    }
                    System.out.printf("torture: %tT %s%n", LocalTime.now(), faults);
                    lab.inject(faults);
                }
                lab.judge();
                System.out.println("torture: every promise was kept");
            } finally {
                lab.summary().lines().forEach(line -> System.out.println("torture: " + line));
            }
        }
    }
}
