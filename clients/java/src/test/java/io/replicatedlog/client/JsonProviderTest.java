package io.replicatedlog.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import jakarta.json.Json;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.net.URL;
import java.net.URLClassLoader;
import org.eclipse.parsson.JsonProviderImpl;
import org.junit.jupiter.api.Test;

/** The client finds a provider of JSON Processing in its own class loader, not only in that of the thread. */
class JsonProviderTest {

    private static URL locationOf(Class<?> type) {
        return type.getProtectionDomain().getCodeSource().getLocation();
    }

    /** Simulates an executable jar, with a thread of the common pool. */
    @Test
    void shouldFindTheProviderOfTheApplicationOnAnyThread() throws Exception {
        try (URLClassLoader platform =
                        new URLClassLoader(new URL[] {locationOf(Json.class)}, ClassLoader.getPlatformClassLoader());
                URLClassLoader application = new URLClassLoader(
                        new URL[] {locationOf(LogClient.class), locationOf(JsonProviderImpl.class)}, platform)) {
            try (AutoCloseable client = client(application)) {
                assertThat(client).isNotNull();
            }
        }
    }

    @Test
    void shouldNameTheMissingDependency() throws IOException {
        try (URLClassLoader application = new URLClassLoader(
                new URL[] {locationOf(LogClient.class), locationOf(Json.class)},
                ClassLoader.getPlatformClassLoader())) {
            assertThatThrownBy(() -> client(application))
                    .isInstanceOf(IllegalStateException.class)
                    .hasMessageContaining("org.eclipse.parsson:parsson");
        }
    }

    private static AutoCloseable client(ClassLoader application) throws Exception {
        Thread thread = Thread.currentThread();
        ClassLoader own = thread.getContextClassLoader();
        thread.setContextClassLoader(ClassLoader.getPlatformClassLoader());
        try {
            return (AutoCloseable) application
                    .loadClass(LogClient.class.getName())
                    .getMethod("of", String[].class)
                    .invoke(null, (Object) new String[] {"http://localhost:1"});
        } catch (InvocationTargetException e) {
            throw (Exception) e.getCause();
        } finally {
            thread.setContextClassLoader(own);
        }
    }
}
