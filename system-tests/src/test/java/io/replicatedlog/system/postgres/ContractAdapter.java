package io.replicatedlog.system.postgres;

/** A way to run the service in {@code system-tests/programs/contract}. Between them, they vary auto-commit and the mapper's naming. */
enum ContractAdapter {
    JDBC(true, false),
    BOOT_3_JDBC(false, true),
    JDBC_SNAKE_CASE(false, true),
    BOOT_3_JPA(true, false),
    BOOT_4_JDBC(true, true),
    BOOT_4_JPA(false, false),
    QUARKUS(true, true),
    LIBERTY(true, true);

    final boolean hasAutoCommit;
    final boolean hasSnakeCase;

    ContractAdapter(boolean hasAutoCommit, boolean hasSnakeCase) {
        this.hasAutoCommit = hasAutoCommit;
        this.hasSnakeCase = hasSnakeCase;
    }

    boolean isSpring() {
        return name().startsWith("BOOT");
    }

    boolean hasFramework() {
        return !name().startsWith("JDBC");
    }

    boolean hasJpa() {
        return !name().contains("JDBC");
    }
}
