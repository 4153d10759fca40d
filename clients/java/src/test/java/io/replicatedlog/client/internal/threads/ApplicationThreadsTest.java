package io.replicatedlog.client.internal.threads;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.FutureTask;
import java.util.concurrent.ThreadFactory;
import org.junit.jupiter.api.Test;

class ApplicationThreadsTest {
    private static final ThreadLocal<String> TENANT = new InheritableThreadLocal<>();

    private record Seen(ClassLoader loader, String tenant, boolean isDaemon) {}

    @Test
    void shouldPassOnTheClassLoaderButNoThreadLocalValue() throws Exception {
        ClassLoader application = new ClassLoader() {};
        FutureTask<Seen> seen = new FutureTask<>(() -> {
            Thread thread = Thread.currentThread();
            return new Seen(thread.getContextClassLoader(), TENANT.get(), thread.isDaemon());
        });
        Thread caller = new Thread(() -> {
            TENANT.set("first");
            ThreadFactory threads = new ApplicationThreads("test");
            Thread.currentThread().setContextClassLoader(null);
            threads.newThread(seen).start();
        });
        caller.setContextClassLoader(application);

        caller.start();

        assertThat(seen.get()).isEqualTo(new Seen(application, null, true));
    }
}
