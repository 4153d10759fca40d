package io.replicatedlog.spring;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.logging.Logger;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.boot.LazyInitializationBeanFactoryPostProcessor;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.jdbc.init.DataSourceScriptDatabaseInitializer;
import org.springframework.boot.sql.init.DatabaseInitializationSettings;
import org.springframework.boot.sql.init.dependency.DatabaseInitializationDependencyConfigurer;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Primary;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Isolation;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;

/** What startup says about a listener's transaction. */
class ListenerTransactionsTest {
    private final ApplicationContextRunner bare = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(LogAutoConfiguration.class))
            .withPropertyValues("replicatedlog.client.nodes=http://127.0.0.1:1");
    private final ApplicationContextRunner application = bare.withUserConfiguration(Databases.class);

    @EnableTransactionManagement
    static class Databases {
        @Bean
        DataSource pool() {
            return new DriverManagerDataSource("jdbc:h2:mem:");
        }

        @Bean
        @Primary
        PlatformTransactionManager own(DataSource pool) {
            return new DataSourceTransactionManager(pool);
        }

        @Bean
        PlatformTransactionManager other() {
            return new DataSourceTransactionManager(new DriverManagerDataSource("jdbc:h2:mem:"));
        }
    }

    static class Joining {
        @LogListener(name = "a", streams = "a", inbox = true)
        @Transactional
        void on(String text) throws IOException {}
    }

    static class Separate {
        @LogListener(name = "a", streams = "a", inbox = true)
        @Transactional(propagation = Propagation.REQUIRES_NEW)
        void on(String text) throws IOException {}
    }

    static class Nested {
        @LogListener(name = "a", streams = "a", inbox = true)
        @Transactional(propagation = Propagation.NESTED)
        void on(String text) throws IOException {}
    }

    static class Isolated {
        @LogListener(name = "a", streams = "a", inbox = true)
        @Transactional(isolation = Isolation.SERIALIZABLE)
        void on(String text) throws IOException {}
    }

    static class Suspending {
        @LogListener(name = "a", streams = "a", inbox = true)
        @Transactional(propagation = Propagation.NOT_SUPPORTED)
        void on(String text) throws IOException {}
    }

    static class Timed {
        @LogListener(name = "a", streams = "a", inbox = true)
        @Transactional(timeout = 5)
        void on(String text) throws IOException {}
    }

    static class Elsewhere {
        @LogListener(name = "a", streams = "a", inbox = true)
        @Transactional("other")
        void on(String text) throws IOException {}
    }

    @Qualifier("other")
    static class Qualified {
        @LogListener(name = "a", streams = "a", inbox = true)
        @Transactional
        void on(String text) throws IOException {}
    }

    static class Committing {
        @LogListener(name = "a", streams = "a")
        @Transactional
        void on(String text) throws IOException {}
    }

    static class RollingBack {
        @LogListener(name = "a", streams = "a")
        @Transactional(rollbackFor = IOException.class)
        void on(String text) throws IOException {}
    }

    @ParameterizedTest
    @ValueSource(
            classes = {
                Separate.class,
                Suspending.class,
                Nested.class,
                Isolated.class,
                Timed.class,
                Elsewhere.class,
                Qualified.class
            })
    void shouldRejectATransactionOtherThanTheInboxs(Class<?> listener) {
        application
                .withBean(listener)
                .run(context -> assertThat(context)
                        .getFailure()
                        .rootCause()
                        .hasMessageContainingAll("@Transactional", "inbox"));
    }

    @ParameterizedTest
    @ValueSource(classes = {Separate.class, Suspending.class, Joining.class})
    void shouldRecogniseAHandlerThatLeavesTheTransaction(Class<?> handler) {
        application.run(context -> assertThat(
                        new SpringTransactions(context.getBeanFactory(), context.getBean(DataSource.class))
                                .isLeftBy(handler.getDeclaredMethod("on", String.class)))
                .isEqualTo(handler != Joining.class));
    }

    @ParameterizedTest
    @ValueSource(classes = {Committing.class, RollingBack.class, Joining.class})
    void shouldWarnOnlyIfACheckedExceptionCommits(Class<?> listener) {
        List<String> lines = new ArrayList<>();
        Logger logger = Logger.getLogger(LogListener.class.getName());
        logger.setFilter(line -> lines.add(line.getMessage()));
        try {
            application.withBean(listener).run(context -> assertThat(context).hasNotFailed());
        } finally {
            logger.setFilter(null);
        }
        assertThat(lines)
                .filteredOn(line -> line.contains(".on declares IOException"))
                .hasSize(listener == Committing.class ? 1 : 0);
    }

    @Test
    void shouldNameWhatTheInboxLacks() {
        Map.of(
                        "Add spring-boot-starter-jdbc",
                                bare.withClassLoader(new FilteredClassLoader("org.springframework.jdbc")),
                        "Set spring.datasource.url", bare,
                        "Declare a JdbcTransactionManager", bare.withBean(DataSource.class, new Databases()::pool))
                .forEach((remedy, lacking) -> lacking.withBean(Joining.class)
                        .run(context -> assertThat(context).getFailure().hasStackTraceContaining(remedy)));
    }

    @Import(DatabaseInitializationDependencyConfigurer.class)
    static class Migrations {
        @Bean
        DataSourceScriptDatabaseInitializer migration(DataSource pool) {
            return new DataSourceScriptDatabaseInitializer(pool, new DatabaseInitializationSettings());
        }
    }

    @Test
    void shouldRunLazyMigrationsAtStartup() {
        application
                .withUserConfiguration(Migrations.class)
                .withInitializer(context ->
                        context.addBeanFactoryPostProcessor(new LazyInitializationBeanFactoryPostProcessor()))
                .run(context ->
                        assertThat(context.getBeanFactory().getSingletonNames()).contains("migration"));
    }

    @Test
    void shouldNeedNoDatabaseForADisabledListener() {
        bare.withBean(Joining.class)
                .withPropertyValues("replicatedlog.consumer.a.enabled=false", "replicatedlog.consumer.a.id-field=key")
                .run(context -> assertThat(context).hasNotFailed());
    }
}
