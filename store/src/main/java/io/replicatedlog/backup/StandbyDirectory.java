package io.replicatedlog.backup;

import io.replicatedlog.identity.Epoch;
import io.replicatedlog.identity.Identity;
import io.replicatedlog.identity.IdentityFile;
import io.replicatedlog.identity.Lineage;
import io.replicatedlog.log.disk.DirectoryDisk;
import io.replicatedlog.log.disk.Disk;
import io.replicatedlog.log.disk.PosixFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;

/** Lets a restored data directory keep the id of its log, so that a standby node copies only the later entries. */
public final class StandbyDirectory {

    private StandbyDirectory() {}

    /**
     * @param directory from a restore, which no node has opened yet
     * @return the id of the log
     * @throws IOException if the restore has added entries, which the log does not have
     */
    public static UUID keepLog(Path directory) throws IOException {
        try (Disk disk = new DirectoryDisk(directory, PosixFiles.ownerOnly(directory))) {
            Identity restored = IdentityFile.read(disk, false).orElseThrow();
            List<Lineage.Fork> forks = restored.lineage().forks();
            Lineage.Fork own = forks.getLast();
            if (own.offset() != restored.committed()) {
                throw new IOException("The restore has added entries that log " + own.logId() + " does not have. Empty "
                        + directory + ", and let the standby node copy the log");
            }
            IdentityFile.create(
                    disk,
                    Identity.standby(
                                    restored.node(),
                                    own.offset(),
                                    new Epoch(own.logId(), Math.max(1, restored.epoch())))
                            .withRecords(restored.recordVersion())
                            .descending(new Lineage(forks.subList(0, forks.size() - 1))));
            return own.logId();
        } finally {
            PosixFiles.giveFilesToOwnerOf(directory);
        }
    }
}
