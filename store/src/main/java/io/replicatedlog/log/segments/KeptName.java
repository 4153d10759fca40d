package io.replicatedlog.log.segments;

import io.replicatedlog.log.disk.Disk;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/**
 * An unused name for a file that is kept for an operator, so that no earlier file is overwritten.
 *
 * @param free for the next file
 * @param last of the files that were kept before for the same reason and from the same place; empty if there is
 *     none
 */
record KeptName(String free, Optional<String> last) {

    /** @param name describes the content, without the suffix */
    static KeptName of(Disk disk, String name) throws IOException {
        List<String> files = disk.list();
        Optional<String> last = Optional.empty();
        String next = name + ".log";
        for (int number = 2; files.contains(next); number++) {
            last = Optional.of(next);
            next = name + "-" + number + ".log";
        }
        return new KeptName(next, last);
    }
}
