package io.replicatedlog.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClasses;
import io.replicatedlog.CodeRules;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The rules for the commands and the PostgreSQL library. */
@Tag("slow")
class ArchitectureTest {

    @Test
    void shouldFollowTheRulesForThreadsAndNames() {
        JavaClasses classes = CodeRules.product();

        assertThat(classes.containPackage("io.replicatedlog.postgres.service")).isTrue();
        CodeRules.checkThreadsAndNames(classes);
    }
}
