import io.replicatedlog.log.Entry;
import io.replicatedlog.log.disk.DirectoryDisk;
import io.replicatedlog.log.segments.SegmentedLog;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;

/** Prints every entry of a data directory, as the release reads it. Run by ./record with the jar of that release. */
public class PrintLog {
    public static void main(String[] arguments) throws Exception {
        PrintStream out = new PrintStream(System.out, true, StandardCharsets.UTF_8);
        try (SegmentedLog log = new SegmentedLog(
                new DirectoryDisk(Path.of(arguments[0])), new SegmentedLog.Limits(4096, 0))) {
            for (Entry entry : log.read(log.start(), Integer.MAX_VALUE, Integer.MAX_VALUE)) {
                out.println(String.join(
                        " ",
                        Long.toString(entry.offset()),
                        Long.toString(entry.epoch()),
                        Long.toString(entry.timestamp()),
                        entry.group()
                                + (entry.kind() == Entry.Kind.MESSAGE ? "" : "," + entry.kind())
                                + (entry.writer().isEmpty() ? "" : ",by=" + entry.writer()),
                        (entry.key().isEmpty() ? "-" : entry.key()) + (entry.stream().isEmpty() ? "" : "@" + entry.stream()),
                        entry.message()));
            }
        }
    }
}
