package io.replicatedlog.system;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noMethods;

import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTag;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import io.replicatedlog.Gate;
import io.replicatedlog.system.fixture.Alone;

/** The needs of a whole class decide when {@code .ci/run} runs its tests on real nodes. */
@AnalyzeClasses(packages = "io.replicatedlog.system")
@ArchTag("slow")
class NeedsTest {

    private static final String NODES_OR_FAULTS =
            ".*\\.(LibertyCluster\\.(start|prepare|node)|SecuredCluster\\.<init>|LibertyNode\\.(kill|stop|freeze))\\(.*";

    @ArchTest
    static final ArchRule NODES_OF_ITS_OWN_AND_FAULTS_NEED_A_MARK = noClasses()
            .that()
            .haveSimpleNameEndingWith("IT")
            .and()
            .areNotAnnotatedWith(Alone.class)
            .and()
            .areNotAnnotatedWith(Gate.class)
            .should()
            .accessTargetWhere(describe(
                    "starts, ends or pauses a node",
                    call -> call.getTarget().getFullName().matches(NODES_OR_FAULTS)));

    @ArchTest
    static final ArchRule THE_GATE_TAKES_WHOLE_CLASSES = noMethods().should().beAnnotatedWith(Gate.class);
}
