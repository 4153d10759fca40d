import io.replicatedlog.identity.DivergenceFile;
import io.replicatedlog.log.disk.DirectoryDisk;
import io.replicatedlog.log.segments.SegmentedLog;
import java.io.IOException;
import java.nio.file.Path;

/** Prints the files "durable" and "diverged". Run by ./record with the jar of the release: java PrintMarkers.java DIRECTORY */
public class PrintMarkers {
    public static void main(String[] arguments) throws IOException {
        DirectoryDisk disk = new DirectoryDisk(Path.of(arguments[0]));
        try (SegmentedLog log = new SegmentedLog(disk, new SegmentedLog.Limits(4096, 0))) {
            System.out.println("committed " + log.storedCommitted());
            DivergenceFile.read(disk).ifPresent(cause -> System.out.println("diverged " + cause));
        }
    }
}
