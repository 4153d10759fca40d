package io.replicatedlog.junit;

import com.tngtech.archunit.core.domain.JavaClasses;
import io.replicatedlog.CodeRules;
import org.junit.jupiter.api.Test;

/** The extension follows the rules of the other modules. */
class ArchitectureTest {

    private static final JavaClasses CLASSES = CodeRules.product();

    @Test
    void shouldFollowTheRulesForEveryClass() {
        CodeRules.checkEveryClass(CLASSES);
    }
}
