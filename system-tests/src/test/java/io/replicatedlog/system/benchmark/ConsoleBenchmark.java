package io.replicatedlog.system.benchmark;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.replicatedlog.system.fixture.Browser;
import io.replicatedlog.system.fixture.LibertyCluster;
import io.replicatedlog.system.fixture.Pause;
import io.replicatedlog.system.fixture.SecuredCluster;
import io.replicatedlog.system.fixture.SecuredCluster.Member;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.openqa.selenium.By;
import org.openqa.selenium.Keys;
import org.openqa.selenium.chrome.ChromeDriver;

/** Chromium loads the console of three nodes over TLS again and again, while a client appends. Default settings. */
class ConsoleBenchmark {

    private static final int LOADS = 200;

    /** Between two appends; without it, they take the processors from the browser. */
    private static final int PAUSE_MS = 20;

    @Test
    void shouldMissNoHeartbeat() throws Exception {
        try (SecuredCluster cluster = new SecuredCluster("console-benchmark", LibertyCluster.NO_OPTIONS)) {
            cluster.start();
            Member primary = cluster.awaitPrimary();
            List<Integer> logged = cluster.members.stream()
                    .map(member -> member.node().log().length())
                    .toList();
            AtomicBoolean isOver = new AtomicBoolean();
            CompletableFuture<long[]> appends = CompletableFuture.supplyAsync(
                    () -> LongStream.generate(() -> append(primary))
                            .takeWhile(any -> !isOver.get())
                            .sorted()
                            .toArray(),
                    Thread.ofPlatform()::start);
            ChromeDriver browser = Browser.start();
            try {
                browser.executeCdpCommand("Network.enable", Map.of());
                browser.executeCdpCommand("Network.setCacheDisabled", Map.of("cacheDisabled", true));
                for (int load = 0; load < LOADS; load++) {
                    load(browser, cluster.members.get(load % 3), cluster.tokens.of("log-reader"));
                }
            } finally {
                isOver.set(true);
                browser.quit();
            }

            long[] ms = appends.join();
            System.out.printf(
                    "%d loads of the console beside %d appends: p50 %d ms, the slowest %d ms%n",
                    LOADS, ms.length, ms[ms.length / 2], ms[ms.length - 1]);
            for (int i = 0; i < logged.size(); i++) {
                assertThat(cluster.members.get(i).node().log().substring(logged.get(i)))
                        .doesNotContain("missed heartbeats", "No primary");
            }
        }
    }

    /** @return the time of the answer, in milliseconds */
    private static long append(Member primary) {
        Pause.ofMs(PAUSE_MS);
        long startNs = System.nanoTime();
        assertThat(primary.admin().append("under way", 2).status()).isEqualTo(200);
        return (System.nanoTime() - startNs) / 1_000_000;
    }

    private static void load(ChromeDriver browser, Member node, String token) {
        browser.get(node.url());
        until(() -> browser.findElement(By.id("token")).isDisplayed());
        browser.executeScript("document.getElementById('token').value = arguments[0]", token);
        browser.findElement(By.id("token")).sendKeys(Keys.ENTER);
        until(() -> (Boolean) browser.executeScript("return document.querySelector('#entries li') !== null"));
        browser.executeScript("sessionStorage.clear()");
    }

    private static void until(Callable<Boolean> condition) {
        await().atMost(Duration.ofSeconds(20))
                .pollInterval(Duration.ofMillis(20))
                .until(condition);
    }
}
