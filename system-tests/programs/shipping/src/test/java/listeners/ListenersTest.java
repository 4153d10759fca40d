package listeners;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.replicatedlog.client.DeliveredEvent;
import io.replicatedlog.client.LogClient;
import io.replicatedlog.client.consumer.Consumers;
import io.replicatedlog.junit.KeptLog;
import io.replicatedlog.spring.LogAutoConfiguration;
import io.replicatedlog.spring.LogListener;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.aop.MethodBeforeAdvice;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.boot.LazyInitializationBeanFactoryPostProcessor;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Lazy;

/** The starter on a real node, with each version of Spring Boot. */
@KeptLog
class ListenersTest {
    private static final List<Object> SEEN = new CopyOnWriteArrayList<>();

    private final String name = "n" + System.nanoTime();
    private final ApplicationContextRunner application = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(LogAutoConfiguration.class))
            .withPropertyValues("name=" + name);

    record Noted(int page) {}

    @BeforeEach
    void forget() {
        SEEN.clear();
    }

    static class Generic implements Consumer<DeliveredEvent<Noted>> {
        @Override
        @LogListener(name = "${name}", streams = "${name}")
        public void accept(DeliveredEvent<Noted> entry) {
            SEEN.add(entry.data());
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldCallAGenericMethodOnceThroughItsProxy(boolean ofClass, LogClient log) {
        ProxyFactory proxy = new ProxyFactory(new Generic());
        proxy.setProxyTargetClass(ofClass);
        proxy.addAdvice((MethodBeforeAdvice) (method, arguments, target) -> SEEN.add("advice"));
        log.events(Noted.class).append(name, new Noted(1));

        application.withBean(Object.class, proxy::getProxy).run(context -> {
            assertThat(context).hasNotFailed();
            awaitSeen("advice", new Noted(1));
        });
    }

    @Test
    void shouldRunALazyListenerAgainAfterAPause(LogClient log) {
        application
                .withInitializer(context ->
                        context.addBeanFactoryPostProcessor(new LazyInitializationBeanFactoryPostProcessor()))
                .withBean(Generic.class)
                .run(context -> {
                    log.events(Noted.class).append(name, new Noted(1));
                    awaitSeen(new Noted(1));
                    context.stop();
                    assertThat(new Consumers(log).describe(name, 0).orElseThrow())
                            .doesNotContainKey("owner");

                    context.start();
                    log.events(Noted.class).append(name, new Noted(2));
                    awaitSeen(new Noted(1), new Noted(2));
                });
    }

    static class Slow implements AutoCloseable {
        @LogListener(name = "${name}", streams = "${name}")
        void handle(String message) throws InterruptedException {
            SEEN.add(Thread.currentThread().getContextClassLoader());
            Thread.sleep(500); // a slow statement
            SEEN.add(message);
        }

        @Override
        public void close() {
            SEEN.add("closed");
        }
    }

    @Test
    void shouldEndAParallelHandlerBeforeItsBeanWithTheLoaderOfTheApplication(LogClient log) {
        ClassLoader restarted = new ClassLoader(getClass().getClassLoader()) {};
        log.stream(name).append("handled");

        application
                .withClassLoader(restarted)
                .withPropertyValues("replicatedlog.consumer." + name + ".parallel=4")
                .withBean(Slow.class)
                .run(context -> await().atMost(Duration.ofMinutes(1)).until(() -> !SEEN.isEmpty()));

        assertThat(SEEN).containsExactly(restarted, "handled", "closed");
        await().until(() -> Thread.getAllStackTraces().keySet().stream()
                .noneMatch(thread -> thread.getContextClassLoader() == restarted && !thread.isDaemon()));
    }

    static class Blocked implements AutoCloseable {
        private final CountDownLatch closed = new CountDownLatch(1);

        /** Outlasts a consumer's default of 10 s. */
        @LogListener(name = "${name}", streams = "${name}")
        void handle(String message) throws InterruptedException {
            SEEN.add(message);
            SEEN.add(closed.await(12, TimeUnit.SECONDS) ? "cut off" : "finished");
        }

        @Override
        public void close() {
            closed.countDown();
        }
    }

    @Test
    void shouldGiveAHandlerTheShutdownTimeoutOfSpring(LogClient log) {
        log.stream(name).append("begun");
        application
                .withPropertyValues("spring.lifecycle.timeout-per-shutdown-phase=60s")
                .withBean(Blocked.class)
                .run(context -> awaitSeen("begun"));

        assertThat(SEEN).containsExactly("begun", "finished");
    }

    static class ByInterface {
        @Bean
        @Lazy
        Consumer<DeliveredEvent<Noted>> listener() {
            return new Generic();
        }
    }

    @Test
    void shouldRunALazyBeanThatIsDeclaredByItsInterface(LogClient log) {
        log.events(Noted.class).append(name, new Noted(1));
        application.withUserConfiguration(ByInterface.class).run(context -> awaitSeen(new Noted(1)));
    }

    private static void awaitSeen(Object... expected) {
        await().atMost(Duration.ofMinutes(1))
                .untilAsserted(() -> assertThat(SEEN).containsExactly(expected));
    }
}
