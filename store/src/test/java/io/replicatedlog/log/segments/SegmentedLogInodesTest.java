package io.replicatedlog.log.segments;

import static io.replicatedlog.log.SampleRecords.append;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.replicatedlog.log.LogFullException;
import io.replicatedlog.log.NoSpaceException;
import io.replicatedlog.log.disk.Disk;
import io.replicatedlog.log.disk.SimulatedDisk;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

/** A disk with many free bytes, on which no file can be created. */
class SegmentedLogInodesTest {

    private final SimulatedDisk files = new SimulatedDisk();
    private final AtomicBoolean hasInodes = new AtomicBoolean(true);

    private final Disk disk = (Disk) Proxy.newProxyInstance(
            getClass().getClassLoader(), new Class<?>[] {Disk.class}, (proxy, method, arguments) -> {
                if (!hasInodes.get()
                        && method.getName().equals("open")
                        && !files.list().contains((String) arguments[0])) {
                    throw new NoSpaceException("no space left on device", null);
                }
                return method.invoke(files, arguments);
            });

    @Test
    void shouldBeFullAndNameTheInodesUntilAFileCanBeCreated() throws IOException {
        try (SegmentedLog log = new SegmentedLog(disk, new SegmentedLog.Limits(4_096, 1_000))) {
            append(log, 1, "x".repeat(3_000));
            hasInodes.set(false);

            assertThatThrownBy(() -> append(log, 1, "x".repeat(3_000)))
                    .isInstanceOf(LogFullException.class)
                    .hasMessageContaining("inodes");
            assertThat(log.isFull()).isTrue();
            assertThat(log.hasRoom()).isFalse();
            assertThatThrownBy(() -> append(log, 1, "fits the segment")).hasMessageContaining("inodes");

            hasInodes.set(true);

            assertThat(log.hasRoom()).isTrue();
            assertThat(append(log, 1, "x".repeat(3_000))).isOne();
            assertThat(files.list()).noneMatch(name -> name.contains("probe"));
        }
    }
}
