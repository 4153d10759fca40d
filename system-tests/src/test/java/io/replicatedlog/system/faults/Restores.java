package io.replicatedlog.system.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.system.faults.ThrottledCluster.Host;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Restores 20 MB again and again, with a fault of the first node at a random moment of each copy: {@code ./lab restores COUNT [SEED]}. */
class Restores {

    /** Of the 40,000 entries that two nodes need. The rest takes long enough for the fault to come first. */
    private static final int LATEST_MOMENT_ENTRIES = 30_000;

    private enum Fault {
        CUT_OFF,
        KILLED,
        THROTTLED
    }

    /**
     * @param afterEntries the fault begins once the other nodes have this many entries between them, and {@code afterMs} have passed
     * @param mbitPerSecond for {@link Fault#THROTTLED}
     */
    private record Round(Fault fault, int afterEntries, int afterMs, int lastsMs, int mbitPerSecond) {

        /** One round in five aims at the start of the copy, when the nodes have only just formed the new log. */
        static Round of(Fault fault, Random random) {
            int afterEntries = random.nextInt(5) == 0 ? 1 : 1 + random.nextInt(LATEST_MOMENT_ENTRIES);
            return new Round(
                    fault, afterEntries, random.nextInt(200), 2_000 + random.nextInt(4_000), 1 + random.nextInt(8));
        }

        @Override
        public String toString() {
            return fault + (fault == Fault.THROTTLED ? " to " + mbitPerSecond + " Mbit/s" : "") + " for " + lastsMs
                    + " ms";
        }
    }

    @Test
    void shouldKeepEveryEntryOfEachRestore() throws IOException, GeneralSecurityException {
        int count = Integer.getInteger("restores.count", 20);
        long seed = Long.getLong("restores.seed", System.nanoTime() % 1_000_000);
        System.out.printf("restores: %d of %d entries with seed %d%n", count, RestoreDrill.ENTRIES, seed);
        List<Round> rounds = rounds(count, new Random(seed));
        try (RestoreDrill drill = RestoreDrill.prepare("restores")) {
            for (int i = 0; i < count; i++) {
                run(i + 1, rounds.get(i), drill);
            }
        }
        System.out.println("restores: every entry was kept");
    }

    /** Each three rounds have all three faults. */
    private static List<Round> rounds(int count, Random random) {
        List<Round> rounds = new ArrayList<>();
        List<Fault> faults = new ArrayList<>(List.of(Fault.values()));
        while (rounds.size() < count) {
            Collections.shuffle(faults, random);
            faults.forEach(fault -> rounds.add(Round.of(fault, random)));
        }
        return rounds;
    }

    private static void run(int number, Round round, RestoreDrill drill) {
        long startedAt = System.nanoTime();
        drill.restore(RestoreDrill.USUAL_MBIT);
        drill.awaitCopied(round.afterEntries());
        drill.watchFor(Duration.ofMillis(round.afterMs()));

        inject(round, drill.first());
        List<Integer> copied = drill.copied();
        System.out.printf("restores: round %d: %s, when the secondaries had %s entries%n", number, round, copied);
        assertThat(copied).as("the fault hit the copy").anyMatch(entries -> entries < RestoreDrill.ENTRIES);
        drill.watchFor(Duration.ofMillis(round.lastsMs()));
        heal(round, drill.first());

        drill.assertCompletes();
        System.out.printf(
                "restores: round %d: complete after %d s%n",
                number, Duration.ofNanos(System.nanoTime() - startedAt).toSeconds());
    }

    private static void inject(Round round, Host first) {
        switch (round.fault()) {
            case CUT_OFF -> first.uplink().cut();
            case KILLED -> first.node().kill();
            case THROTTLED -> first.uplink().limit(round.mbitPerSecond());
        }
    }

    private static void heal(Round round, Host first) {
        first.uplink().heal();
        if (round.fault() == Fault.KILLED) {
            first.node().launch();
        }
    }
}
