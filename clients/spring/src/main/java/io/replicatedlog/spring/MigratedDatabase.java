package io.replicatedlog.spring;

import org.springframework.boot.sql.init.dependency.DependsOnDatabaseInitialization;

/** A bean whose creation runs Flyway, Liquibase and SQL scripts first, even if those are lazy. */
@DependsOnDatabaseInitialization
final class MigratedDatabase {}
