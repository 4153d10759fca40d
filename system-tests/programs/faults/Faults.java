package faults;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Runs at the end of an example's handler. Each file in the folder {@code FAULTS} requests one fault for one order. */
public final class Faults {
    private Faults() {}

    public static void afterWrites(String order) throws IOException, InterruptedException {
        Path folder = Path.of(System.getenv("FAULTS"));
        if (Files.deleteIfExists(folder.resolve("throw-" + order))) {
            throw new IOException("The test fails order " + order + " once");
        }
        if (Files.deleteIfExists(folder.resolve("hold-" + order))) {
            Path held = Files.createFile(folder.resolve("held"));
            while (Files.exists(held)) {
                Thread.sleep(50);
            }
        }
    }
}
