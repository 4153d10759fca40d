package io.replicatedlog.simulation;

import io.replicatedlog.log.disk.SimulatedDisk;
import java.util.Random;

/** The ways in which another program changes a node's file. */
enum FileHarm {
    EMPTIED,
    SHORTENED,
    DELETED;

    void apply(SimulatedDisk disk, String name, Random random) {
        if (this == DELETED) {
            disk.remove(name);
        } else {
            disk.shorten(name, this == EMPTIED ? 0 : random.nextInt(Math.max(1, disk.content(name).length)));
        }
    }
}
