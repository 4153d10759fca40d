package io.replicatedlog.junit;

import io.replicatedlog.client.LogClient;
import io.replicatedlog.client.internal.http.TestableUrls;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ConditionEvaluationResult;
import org.junit.jupiter.api.extension.ExecutionCondition;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.junit.jupiter.api.extension.ExtensionContext.Store.CloseableResource;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.platform.commons.support.AnnotationSupport;

/**
 * Runs one {@link TestLog} for all test classes, and empties it before each test. So the tests must not run in parallel.
 *
 * <pre>{@code
 * @ExtendWith(LogExtension.class)
 * class OrdersTest {
 *     @Test
 *     void shouldShip(LogClient log) { ... }
 * }
 * }</pre>
 *
 * <p>A parameter may be a {@link LogClient}, which is closed after the test with its consumers, or the {@link TestLog}.
 * From the first class with this extension on, {@link LogClient#fromEnvironment} and the clients of frameworks use that log.
 */
public final class LogExtension
        implements ExecutionCondition, BeforeEachCallback, AfterEachCallback, ParameterResolver {

    private static final Namespace OWN = Namespace.create(LogExtension.class);

    /** JUnit closes one of the two interfaces, by its version. */
    @SuppressWarnings("deprecation")
    private record Shared(TestLog node) implements CloseableResource, AutoCloseable {
        @Override
        public void close() {
            node.close();
        }
    }

    /** For JUnit. */
    public LogExtension() {
        // JUnit keeps the state.
    }

    /** Starts the log. Only this callback comes before a framework starts its application, in whatever order the extensions stand. */
    @Override
    public ConditionEvaluationResult evaluateExecutionCondition(ExtensionContext context) {
        System.setProperty(TestableUrls.PROPERTY, node(context).url());
        return ConditionEvaluationResult.enabled("The log is running");
    }

    @Override
    public void beforeEach(ExtensionContext context) {
        if (Stream.<Class<?>>iterate(context.getRequiredTestClass(), Objects::nonNull, Class::getEnclosingClass)
                .noneMatch(type -> AnnotationSupport.isAnnotated(type, KeptLog.class))) {
            node(context).empty();
        }
    }

    @Override
    public void afterEach(ExtensionContext context) {
        LogClient client = context.getStore(OWN).remove(LogClient.class, LogClient.class);
        if (client != null) {
            client.close();
        }
    }

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        Class<?> type = parameter.getParameter().getType();
        return type == TestLog.class
                || type == LogClient.class && context.getTestMethod().isPresent();
    }

    @Override
    public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
        return parameter.getParameter().getType() == TestLog.class
                ? node(context)
                : context.getStore(OWN)
                        .getOrComputeIfAbsent(
                                LogClient.class, any -> node(context).client());
    }

    private static TestLog node(ExtensionContext context) {
        return context.getRoot()
                .getStore(OWN)
                .getOrComputeIfAbsent(Shared.class, any -> new Shared(TestLog.start()), Shared.class)
                .node();
    }
}
