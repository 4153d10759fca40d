package io.replicatedlog.system.postgres;

import io.replicatedlog.system.fixture.Alone;
import java.io.IOException;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The {@link MessagingContract} on the adapters that the gate leaves out. */
@Alone
@Timeout(600)
class FrameworksContractIT extends BesideDatabase {

    private static ContractBuilds builds;

    @BeforeAll
    static void chooseFolder(@TempDir Path folder) {
        builds = new ContractBuilds(folder);
    }

    @TestFactory
    Stream<DynamicTest> onJdbcSnakeCase() throws IOException {
        return MessagingContract.on(ContractAdapter.JDBC_SNAKE_CASE, builds, this);
    }

    @TestFactory
    Stream<DynamicTest> onBoot3Jpa() throws IOException {
        return MessagingContract.on(ContractAdapter.BOOT_3_JPA, builds, this);
    }

    @TestFactory
    Stream<DynamicTest> onBoot4Jdbc() throws IOException {
        return MessagingContract.on(ContractAdapter.BOOT_4_JDBC, builds, this);
    }

    @TestFactory
    Stream<DynamicTest> onBoot4Jpa() throws IOException {
        return MessagingContract.on(ContractAdapter.BOOT_4_JPA, builds, this);
    }

    @TestFactory
    Stream<DynamicTest> onQuarkus() throws IOException {
        return MessagingContract.on(ContractAdapter.QUARKUS, builds, this);
    }

    @TestFactory
    Stream<DynamicTest> onLiberty() throws IOException {
        return MessagingContract.on(ContractAdapter.LIBERTY, builds, this);
    }
}
