package io.replicatedlog.spring;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.springframework.core.Ordered;
import org.springframework.test.context.TestContext;
import org.springframework.test.context.TestExecutionListener;

/**
 * Pauses the listeners and jobs of the cached test contexts that no test is using, because they would take the current test's events.
 * Spring Boot 3 keeps them running. Only spring-test loads this class, from {@code spring.factories}. Thread-safe.
 */
final class CachedTestContexts implements TestExecutionListener, Ordered {
    /** The tests in progress for each running context. Static, like Spring's cache. */
    private static final Map<LogLifecycle, Set<TestContext>> USERS = new HashMap<>();

    /** Comes before the listeners that load a context, whose runners may already write events. */
    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE;
    }

    @Override
    public void beforeTestClass(TestContext test) {
        switchTo(test, false);
    }

    @Override
    public void prepareTestInstance(TestContext test) {
        switchTo(test, false);
    }

    @Override
    public void beforeTestMethod(TestContext test) {
        switchTo(test, true);
    }

    /** By now, {@code DirtiesContext} may have replaced the context. */
    @Override
    public void beforeTestExecution(TestContext test) {
        switchTo(test, true);
    }

    @Override
    public void afterTestMethod(TestContext test) {
        synchronized (USERS) {
            USERS.values().forEach(tests -> tests.remove(test));
        }
    }

    private static void switchTo(TestContext test, boolean isInProgress) {
        LogLifecycle own = test.hasApplicationContext()
                ? test.getApplicationContext()
                        .getBeanProvider(LogLifecycle.class)
                        .getIfUnique()
                : null;
        synchronized (USERS) {
            for (LogLifecycle other : List.copyOf(USERS.keySet())) {
                if (other != own && USERS.remove(other, Set.of())) {
                    other.pause();
                }
            }
            if (own != null) {
                Set<TestContext> tests = USERS.computeIfAbsent(own, any -> new HashSet<>());
                if (isInProgress) {
                    tests.add(test);
                }
                own.resume();
            }
        }
    }
}
