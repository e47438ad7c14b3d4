package io.streamwright.examples.inspect;

import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.awaitility.core.ThrowingRunnable;
import org.openqa.selenium.By;
import org.openqa.selenium.OutputType;
import org.openqa.selenium.WebElement;
import org.openqa.selenium.chrome.ChromeDriver;
import org.openqa.selenium.chrome.ChromeDriverService;
import org.openqa.selenium.chrome.ChromeOptions;
import org.openqa.selenium.logging.LogEntry;
import org.openqa.selenium.logging.LogType;

/** A headless Chromium. */
final class Browser implements AutoCloseable {
    private static final String TESTS = "inspector's browser tests";
    private static final Path SCREENSHOTS = Path.of("target", "screenshots");

    /** Selenium warns that it has no DevTools bindings, which these tests do not use. */
    private static final Logger SELENIUM_LOG = Logger.getLogger("org.openqa.selenium");

    private final ChromeDriver driver;

    /** Starts the browser, or skips the tests if it is not installed. */
    Browser() {
        Path chromium = Programs.requireForTests(TESTS, "chromium", "chromium-browser", "google-chrome");
        Path chromedriver = Programs.requireForTests(TESTS, "chromedriver");
        SELENIUM_LOG.setLevel(Level.SEVERE);
        ChromeOptions options = new ChromeOptions()
                .setBinary(chromium.toFile())
                .addArguments("--headless", "--disable-gpu", "--disable-dev-shm-usage", "--no-first-run")
                .addArguments("--disable-background-networking", "--disable-component-update", "--disable-sync")
                .addArguments("--disable-quic", "--no-proxy-server")
                .addArguments("--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1");
        if (System.getProperty("user.name").equals("root")) {
            options.addArguments("--no-sandbox"); // Chromium does not start as root otherwise
        }
        driver = new ChromeDriver(
                new ChromeDriverService.Builder()
                        .usingDriverExecutable(chromedriver.toFile())
                        .build(),
                options);
        driver.executeCdpCommand(
                "Emulation.setDeviceMetricsOverride",
                Map.of("width", 1440, "height", 900, "deviceScaleFactor", 1, "mobile", false));
    }

    /** Loads a page, and forgets the console messages of earlier ones. */
    void open(String url) {
        driver.get("about:blank");
        var _ = consoleErrors();
        driver.get(url);
    }

    WebElement find(String selector) {
        return driver.findElement(By.cssSelector(selector));
    }

    /** Returns the rendered text of all matching elements, read at one instant. */
    @SuppressWarnings("unchecked") // the script returns an array of strings
    List<String> texts(String selector) {
        return (List<String>) driver.executeScript(
                "return [...document.querySelectorAll(arguments[0])]"
                        + ".filter(node => node.checkVisibility()).map(node => node.innerText)",
                selector);
    }

    /** Returns failed requests, uncaught exceptions and violations of the content security policy. */
    List<String> consoleErrors() {
        return driver.manage().logs().get(LogType.BROWSER).getAll().stream()
                .filter(entry -> entry.getLevel().equals(Level.SEVERE))
                .map(LogEntry::getMessage)
                .toList();
    }

    static void eventually(ThrowingRunnable assertion) {
        await().atMost(Duration.ofSeconds(90))
                .pollInterval(Duration.ofMillis(200))
                .pollInSameThread()
                .untilAsserted(assertion);
    }

    /** Saves the visible part of the page under {@code target/screenshots}. */
    void screenshot(String name) throws IOException {
        Files.write(
                Files.createDirectories(SCREENSHOTS).resolve(name + ".png"), driver.getScreenshotAs(OutputType.BYTES));
    }

    /** Returns the size on the screen of the smallest visible text within an element. */
    double smallestTextPx(String selector) {
        String script = """
                const sizes = [...document.querySelectorAll(arguments[0] + ' *')]
                  .filter(node => node.offsetWidth > 0 && [...node.childNodes].some(child => child.data?.trim()))
                  .map(node => parseFloat(getComputedStyle(node).fontSize)
                    * new DOMMatrix(getComputedStyle(node.closest('.graph-canvas') ?? node).transform).a);
                return Math.min(Number.MAX_SAFE_INTEGER, ...sizes);
                """;
        return ((Number) driver.executeScript(script, selector)).doubleValue();
    }

    /** Returns whether the graph is drawn, and no box of it needs scrolling. */
    boolean showsWholeGraph() {
        String script = """
                const room = document.querySelector('#graph').getBoundingClientRect();
                const boxes = [...document.querySelectorAll('#graph .box')].map(box => box.getBoundingClientRect());
                return boxes.length > 0 && boxes.every(box => box.width > 0 && box.left >= room.left && box.top >= room.top
                    && box.right <= Math.min(room.right, innerWidth) && box.bottom <= Math.min(room.bottom, innerHeight));
                """;
        return Boolean.TRUE.equals(driver.executeScript(script));
    }

    /** Returns whether the shown elements have room for their content, without an ellipsis or a horizontal scroll bar. */
    boolean fitsWidth(String selector) {
        String script = """
                const shown = [...document.querySelectorAll(arguments[0])].filter(node => node.offsetWidth > 0);
                return shown.length > 0 && shown.every(node => node.scrollWidth <= node.clientWidth);
                """;
        return Boolean.TRUE.equals(driver.executeScript(script, selector));
    }

    /** Runs a check while the page gets no data. */
    void withoutData(Runnable check) {
        driver.executeCdpCommand("Network.enable", Map.of());
        driver.executeCdpCommand("Network.setBlockedURLs", Map.of("urls", List.of("*/api/*")));
        try {
            check.run();
        } finally {
            driver.executeCdpCommand("Network.setBlockedURLs", Map.of("urls", List.of()));
        }
    }

    @Override
    public void close() {
        driver.quit();
    }
}
