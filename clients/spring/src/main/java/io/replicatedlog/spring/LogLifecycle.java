package io.replicatedlog.spring;

import io.replicatedlog.client.LogClient;
import io.replicatedlog.client.consumer.LogConsumer;
import io.replicatedlog.client.service.ServiceJobs;
import io.replicatedlog.client.service.ServiceSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import javax.sql.DataSource;
import org.springframework.beans.BeansException;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.context.ApplicationListener;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.event.ContextClosedEvent;

/** Runs listeners and jobs between the start of all beans and the end of the first one. It can start again after a stop. Thread-safe. */
final class LogLifecycle implements SmartLifecycle, ApplicationListener<ContextClosedEvent> {
    private final ServiceSettings settings;
    private final ConfigurableListableBeanFactory beans;
    private final List<LogConsumer> consumers = new ArrayList<>();
    private volatile Optional<Running> running = Optional.empty();

    private record Running(LogClient log, ServiceJobs jobs) {}

    LogLifecycle(ServiceSettings settings, ConfigurableListableBeanFactory beans) {
        this.settings = settings;
        this.beans = beans;
    }

    @Override
    public synchronized void start() {
        LogClient log = beans.getBean(LogClient.class);
        ServiceJobs jobs = new ServiceJobs(settings, this::pool);
        List<ListenerMethod> listeners = ListenerMethod.allOf(beans, settings.group("consumer"), log);
        settings.group("consumer").refuseUnknown();
        running = Optional.of(new Running(log, jobs));
        try {
            listeners.forEach(listener -> listener.start().ifPresent(consumers::add));
            jobs.start();
        } catch (RuntimeException e) {
            stop();
            throw e;
        }
    }

    private DataSource pool(String name) {
        try {
            return name.isEmpty() ? beans.getBean(DataSource.class) : beans.getBean(name, DataSource.class);
        } catch (BeansException e) {
            // With this cause, Spring Boot would print only its own analysis, without the name of the setting.
            throw new IllegalArgumentException("Expected the name of a DataSource: " + e.getMessage());
        }
    }

    @Override
    public synchronized void stop() {
        consumers.forEach(LogConsumer::stop);
        consumers.forEach(LogConsumer::close);
        consumers.clear();
        running.ifPresent(parts -> parts.jobs().stop());
        running = Optional.empty();
    }

    /** Also ends the consumers that the application has started itself. The event of a child context arrives here too. */
    @Override
    public void onApplicationEvent(ContextClosedEvent event) {
        if (beans.equals(event.getApplicationContext().getAutowireCapableBeanFactory())) {
            running.ifPresent(parts -> parts.log().closeConsumers());
        }
    }

    @Override
    public boolean isRunning() {
        return running.isPresent();
    }

    Map<String, String> problems() {
        return running.map(parts -> parts.jobs().problemsWith(parts.log())).orElse(Map.of());
    }
}
