package io.replicatedlog.system.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.openqa.selenium.By;
import org.openqa.selenium.Keys;
import org.openqa.selenium.OutputType;
import org.openqa.selenium.Point;
import org.openqa.selenium.WebElement;
import org.openqa.selenium.chrome.ChromeDriver;
import org.openqa.selenium.interactions.Actions;

/** Uses the console as a person does. */
record ConsolePage(ChromeDriver browser) {

    /** The directory for pictures; without it a test takes none. */
    private static final String PICTURES = System.getProperty("console.pictures");

    private static final Duration PATIENCE = Duration.ofSeconds(30);

    /** Loads the page anew, also if only its address differs. */
    void open(String url) {
        browser.get("about:blank");
        browser.get(url);
    }

    WebElement find(String selector) {
        return browser.findElement(By.cssSelector(selector));
    }

    /** Waits for the element, which the page may also redraw or enable meanwhile. */
    void click(String selector) {
        await(selector).atMost(PATIENCE).ignoreExceptions().untilAsserted(() -> {
            assertThat(find(selector).isEnabled()).isTrue();
            find(selector).click();
        });
    }

    void enterToken(String token) {
        awaitText("#token-form", "requires a bearer token");
        fill("#token", token);
        find("#token").sendKeys(Keys.ENTER);
    }

    /** Clicks at a point of the window, whatever is there. */
    void tap(Point point) {
        new Actions(browser).moveToLocation(point.getX(), point.getY()).click().perform();
    }

    void confirm(String question) {
        awaitText("#confirm", question);
        click("#confirm button[value=confirmed]");
    }

    /** A field for a time takes its keys in the order of the browser's language. */
    void fill(String selector, Object value) {
        browser.executeScript("arguments[0].value = arguments[1]", find(selector), value.toString());
    }

    void press(CharSequence... keys) {
        new Actions(browser).sendKeys(keys).perform();
    }

    WebElement focused() {
        return browser.switchTo().activeElement();
    }

    /** Presses the tabulator until this element has the focus. */
    void tabTo(String selector) {
        for (int presses = 0; !focused().equals(find(selector)); presses++) {
            assertThat(presses).as("presses until " + selector).isLessThan(60);
            press(Keys.TAB);
        }
        assertThat(focused().getCssValue("outline-style")).as("visible focus").isNotEqualTo("none");
    }

    /** The offsets of all loaded entries, read by one script because new entries arrive meanwhile. */
    @SuppressWarnings("unchecked")
    List<Long> offsets() {
        return (List<Long>)
                browser.executeScript(
                        "return [...document.querySelectorAll('#entries .offset')].map((offset) => Number(offset.textContent))");
    }

    void awaitOffsets(Long... offsets) {
        await().atMost(PATIENCE).until(this::offsets, List.of(offsets)::equals);
    }

    void awaitText(String selector, String text) {
        await(selector + " says " + text)
                .atMost(PATIENCE)
                .pollInterval(Duration.ofMillis(100))
                .ignoreExceptions() // the page may redraw the element meanwhile
                .until(() -> find(selector).getText(), shown -> shown.contains(text));
    }

    /** The distance of an element from the top of the window. */
    int top(String selector) {
        return ((Number) browser.executeScript("return arguments[0].getBoundingClientRect().top", find(selector)))
                .intValue();
    }

    /** Runs axe-core on the present view, light and dark. {@code .ci/run --full} installs that program. */
    void requireAccessible() throws IOException {
        Path axe = Path.of(".ci/console/node_modules/axe-core/axe.min.js");
        assumeTrue(Files.exists(axe), "needs npm ci in .ci/console");
        browser.executeScript(Files.readString(axe));
        for (String theme : List.of("dark", "light")) {
            prefer(theme);
            assertThat(
                            (List<?>)
                                    browser.executeScript(
                                            "return axe.run().then(({ violations }) => violations.map(({ id, nodes }) => `${id}: ${nodes[0].html}`))"))
                    .as(browser.getCurrentUrl() + ", " + theme)
                    .isEmpty();
        }
    }

    /** Runs a test on a page that has run this script before its own. */
    void withScript(String source, Runnable test) {
        Object script = browser.executeCdpCommand("Page.addScriptToEvaluateOnNewDocument", Map.of("source", source))
                .get("identifier");
        try {
            browser.navigate().refresh();
            test.run();
        } finally {
            browser.executeCdpCommand("Page.removeScriptToEvaluateOnNewDocument", Map.of("identifier", script));
        }
    }

    void asPhone(Runnable test) {
        Map<String, Object> phone = Map.of("width", 390, "height", 844, "deviceScaleFactor", 1, "mobile", true);
        browser.executeCdpCommand("Emulation.setDeviceMetricsOverride", phone);
        try {
            test.run();
            assertThat((Long) browser.executeScript("return document.documentElement.scrollWidth"))
                    .as("the width of the page")
                    .isLessThanOrEqualTo(390);
        } finally {
            browser.executeCdpCommand("Emulation.clearDeviceMetricsOverride", Map.of());
        }
    }

    /** Checks the present view on a phone. Takes pictures of it: as it is, dark, and narrow. */
    void look(String name) {
        picture(name);
        prefer("dark");
        picture(name + "-dark");
        prefer("light");
        asPhone(() -> picture(name + "-narrow"));
    }

    private void prefer(String theme) {
        browser.executeCdpCommand(
                "Emulation.setEmulatedMedia",
                Map.of("features", List.of(Map.of("name", "prefers-color-scheme", "value", theme))));
    }

    void picture(String name) {
        try {
            if (PICTURES != null) {
                Files.write(
                        Files.createDirectories(Path.of(PICTURES)).resolve(name + ".png"),
                        browser.getScreenshotAs(OutputType.BYTES));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
