package io.replicatedlog.system.security;

import io.replicatedlog.lifecycle.StartChecks;
import io.replicatedlog.log.ReplicatedLogException;
import io.replicatedlog.log.disk.DirectoryDisk;
import io.replicatedlog.settings.NodeConfig;
import io.replicatedlog.settings.NodeConfigReader;
import io.replicatedlog.settings.Settings;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Optional;

/** The start of a node without the server around it, which takes a thirtieth of the time. Prints one line. */
final class CheckedStart {

    private CheckedStart() {}

    public static void main(String[] arguments) {
        Settings settings = name ->
                Optional.ofNullable(System.getenv(name.toUpperCase(Locale.ROOT).replaceAll("[.-]", "_")));
        try {
            NodeConfig config =
                    StartChecks.checked(settings, new NodeConfigReader(settings::get, 512 << 20, type -> true)::read);
            Path data = config.storage().directory().orElseThrow();
            new DirectoryDisk(data).close();
            System.out.println("Starts with " + data + " " + System.getenv());
        } catch (ReplicatedLogException | IOException e) {
            System.out.println("Stops: " + e.getMessage());
        }
    }
}
