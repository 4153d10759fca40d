package io.replicatedlog.spring;

import io.replicatedlog.client.LogClient;
import io.replicatedlog.client.consumer.LogConsumer;
import io.replicatedlog.client.service.ConsumerSettings;
import io.replicatedlog.client.service.ServiceJobs;
import io.replicatedlog.client.service.ServiceSettings;
import io.replicatedlog.postgres.messaging.PausableConsumer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.CommandLineRunner;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.event.ContextClosedEvent;

/** Runs listeners and jobs between the start of all beans and the end of the first one. It can start again after a stop. Thread-safe. */
final class LogLifecycle implements SmartLifecycle, ApplicationListener<ApplicationEvent> {
    /** The most that a consumer accepts. */
    private static final long MAX_CLOSE_TIMEOUT_MS = Duration.ofHours(1).toMillis();

    private final ServiceSettings settings;
    private final ConfigurableListableBeanFactory beans;
    private final Messaging messaging;
    private final Duration closeTimeout;
    private final List<LogConsumer> consumers = new ArrayList<>();
    private volatile Optional<Running> running = Optional.empty();
    private boolean isPaused;

    /** Outlasts a stop, because a counter must not fall. */
    private volatile Optional<LogClient> counted = Optional.empty();

    private record Running(LogClient log, ServiceJobs jobs) {}

    LogLifecycle(
            ServiceSettings settings,
            ConfigurableListableBeanFactory beans,
            Messaging messaging,
            Duration shutdownTimeout) {
        this.settings = settings;
        this.beans = beans;
        this.messaging = messaging;
        this.closeTimeout = Duration.ofMillis(Math.max(0, Math.min(shutdownTimeout.toMillis(), MAX_CLOSE_TIMEOUT_MS)));
    }

    @Override
    public synchronized void start() {
        LogClient log = beans.getBean(LogClient.class);
        ServiceJobs jobs = new ServiceJobs(settings, messaging::pool);
        new LazyListeners(beans).create();
        List<ListenerMethod> listeners = ListenerMethod.allOf(beans, settings.group("consumer"), log);
        // A lazy runner may inject the inbox, and Spring Boot is about to create it anyway.
        beans.getBeansOfType(ApplicationRunner.class, false, false);
        beans.getBeansOfType(CommandLineRunner.class, false, false);
        messaging.requireTransactionManagers();
        acceptDisabledConsumers();
        if (!messaging.isInboxInjected()) {
            settings.group("consumer").refuseUnknown();
        }
        isPaused = false;
        counted = Optional.of(log);
        running = Optional.of(new Running(log, jobs));
        try {
            jobs.start(); // creates the tables that the listeners use
            listeners.forEach(listener -> listener.start(closeTimeout).ifPresent(consumers::add));
            messaging.consumers().forEach(PausableConsumer::resume);
        } catch (RuntimeException e) {
            stop();
            throw e;
        }
    }

    /** Their listeners may belong to an inactive profile. */
    private void acceptDisabledConsumers() {
        for (String name : settings.group("consumer").groupsWith("enabled")) {
            ServiceSettings consumer = settings.group("consumer").group(name);
            if (consumer.isOn("enabled", true)) {
                continue;
            }
            ConsumerSettings.options(consumer);
            List.of("ignore", "id-field").forEach(consumer::text);
        }
    }

    synchronized void pause() {
        isPaused |= isRunning();
        stop();
    }

    /** Undoes a pause, but not a stop by the application. */
    synchronized void resume() {
        if (isPaused) {
            start();
        }
    }

    @Override
    public synchronized void stop() {
        consumers.forEach(LogConsumer::stop);
        consumers.forEach(LogConsumer::close);
        consumers.clear();
        messaging.consumers().forEach(PausableConsumer::pause);
        running.ifPresent(parts -> parts.jobs().stop());
        running = Optional.empty();
    }

    /** Also ends the consumers that the application has started itself. The event of a child context arrives here too. */
    @Override
    public void onApplicationEvent(ApplicationEvent event) {
        if (event instanceof ContextClosedEvent closed
                && beans.equals(closed.getApplicationContext().getAutowireCapableBeanFactory())) {
            running.ifPresent(parts -> parts.log().closeConsumers());
        } else if (event instanceof ApplicationReadyEvent && isRunning()) {
            // Only a warning, because a runner or later code may start consumers on an injected inbox.
            settings.group("consumer").warnOfUnknown();
        }
    }

    @Override
    public boolean isRunning() {
        return running.isPresent();
    }

    Map<String, String> problems() {
        return running.map(parts -> parts.jobs().problemsWith(parts.log())).orElse(Map.of());
    }

    long rejectedEvents() {
        return counted.stream()
                .flatMap(log -> log.rejectedEvents().values().stream())
                .reduce(0L, Long::sum);
    }

    Map<String, String> counts() {
        return running.map(parts -> ServiceJobs.countsOf(parts.log())).orElse(Map.of());
    }
}
