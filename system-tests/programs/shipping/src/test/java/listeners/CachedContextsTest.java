package listeners;

import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.client.LogClient;
import io.replicatedlog.junit.KeptLog;
import io.replicatedlog.spring.LogAutoConfiguration;
import io.replicatedlog.spring.LogListener;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.test.context.ContextConfiguration;
import org.springframework.test.context.TestContext;
import org.springframework.test.context.TestContextManager;
import org.springframework.test.context.TestPropertySource;

/** Runs test classes as Spring's extension does, because their order matters. */
@KeptLog
class CachedContextsTest {
    @ImportAutoConfiguration(LogAutoConfiguration.class)
    static class Application {
        final BlockingQueue<String> seen = new LinkedBlockingQueue<>();

        @LogListener(name = "cached", streams = "cached")
        void on(String message) {
            seen.add(message);
        }
    }

    @ContextConfiguration(classes = Application.class)
    static class First {
        @Autowired
        Application application;

        void receive(LogClient log) throws InterruptedException {
            String message = UUID.randomUUID().toString();
            log.stream("cached").append(message);
            assertThat(application.seen.poll(1, TimeUnit.MINUTES)).isEqualTo(message);
        }
    }

    @TestPropertySource(properties = "another=context")
    static class Second extends First {}

    @Test
    void shouldDeliverToTheContextOfTheCurrentTest(LogClient log) throws Exception {
        Method method = First.class.getDeclaredMethod("receive", LogClient.class);
        List<TestContext> contexts = new ArrayList<>();
        try {
            for (First test : List.of(new First(), new Second(), new First())) {
                TestContextManager spring = new TestContextManager(test.getClass());
                contexts.add(spring.getTestContext());
                spring.beforeTestClass();
                spring.prepareTestInstance(test);
                spring.beforeTestMethod(test, method);
                test.receive(log);
                spring.afterTestMethod(test, method, null);
                spring.afterTestClass();
            }
        } finally {
            contexts.forEach(context -> context.markApplicationContextDirty(null));
        }
    }
}
