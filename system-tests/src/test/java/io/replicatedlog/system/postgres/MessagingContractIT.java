package io.replicatedlog.system.postgres;

import java.io.IOException;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/** The {@link MessagingContract} on the adapters that need no build with Maven. */
class MessagingContractIT extends BesideDatabase {

    private static ContractBuilds builds;

    @BeforeAll
    static void chooseFolder(@TempDir Path folder) {
        builds = new ContractBuilds(folder);
    }

    @TestFactory
    Stream<DynamicTest> onJdbc() throws IOException {
        return MessagingContract.on(ContractAdapter.JDBC, builds, this);
    }

    @TestFactory
    Stream<DynamicTest> onBoot3Jdbc() throws IOException {
        return MessagingContract.on(ContractAdapter.BOOT_3_JDBC, builds, this);
    }
}
