package dev.highlander.demo;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.ZoneId;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.awaitility.core.ConditionFactory;
import org.openqa.selenium.By;
import org.openqa.selenium.Keys;
import org.openqa.selenium.OutputType;
import org.openqa.selenium.WebDriverException;
import org.openqa.selenium.WebElement;
import org.openqa.selenium.chrome.ChromeDriver;
import org.openqa.selenium.chrome.ChromeDriverService;
import org.openqa.selenium.chrome.ChromeOptions;
import org.openqa.selenium.interactions.Actions;
import org.openqa.selenium.logging.LogEntry;
import org.openqa.selenium.logging.LogType;

/** A headless Chromium. Each method waits for what it needs, because the page changes every second. */
public final class Browser implements AutoCloseable {
    /** The words that start the packaged {@code highlander}. */
    static final List<String> LAUNCHER = List.of(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-XX:+UseSerialGC",
            "-XX:TieredStopAtLevel=1",
            "-Xmx512m",
            "-jar",
            "../../highlander-cli/target/highlander.jar");

    static final boolean DRILLS = "long".equals(System.getProperty("highlander.drills"));

    private final ChromeDriver driver;

    /** Skips the test if there is no browser. */
    public Browser() {
        Optional<Path> program = Stream.of(System.getenv("PATH").split(File.pathSeparator, -1))
                .map(folder -> Path.of(folder, "chromedriver"))
                .filter(Files::isExecutable)
                .findFirst();
        assumeTrue(
                program.isPresent(), "There is no chromedriver on the PATH (Debian's package chromium-driver has it).");
        ChromeOptions options = new ChromeOptions()
                .addArguments("--headless", "--disable-gpu", "--disable-dev-shm-usage")
                .addArguments("--disable-background-networking", "--disable-component-update", "--disable-sync");
        if (System.getProperty("user.name").equals("root")) {
            options.addArguments("--no-sandbox"); // Chromium has none for root
        }
        driver = new ChromeDriver(
                new ChromeDriverService.Builder()
                        .usingDriverExecutable(program.orElseThrow().toFile())
                        .build(),
                options);
        driver.manage().timeouts().scriptTimeout(Duration.ofMinutes(2));
    }

    /** Opens an address in a light desktop window that knows no token. */
    public void open(URI address) {
        driver.switchTo().defaultContent();
        if (String.valueOf(driver.getCurrentUrl()).startsWith("http")) {
            run("sessionStorage.clear()");
        }
        driver.get("about:blank");
        emulate(1400, "light");
        driver.get(address.toString());
    }

    void reload() {
        driver.navigate().refresh();
    }

    void emulate(int width, String scheme) {
        emulate(width, 1000, scheme);
    }

    void emulate(int width, int height, String scheme) {
        driver.executeCdpCommand(
                "Emulation.setDeviceMetricsOverride",
                Map.of("width", width, "height", height, "deviceScaleFactor", 1, "mobile", false));
        driver.executeCdpCommand(
                "Emulation.setEmulatedMedia",
                Map.of("features", List.of(Map.of("name", "prefers-color-scheme", "value", scheme))));
    }

    /** Lasts until the browser is closed. */
    void emulateZone(ZoneId zone) {
        driver.executeCdpCommand("Emulation.setTimezoneOverride", Map.of("timezoneId", zone.getId()));
    }

    void enterFrame() {
        driver.switchTo().frame(0);
    }

    void leaveFrame() {
        driver.switchTo().defaultContent();
    }

    /** Runs the body of a function, and returns its result as text. It waits for a promise. */
    String run(String script, Object... arguments) {
        return String.valueOf(driver.executeScript(script, arguments));
    }

    /** The text of all matching elements, with single blanks. */
    String text(String selector) {
        return run(
                        "return [...document.querySelectorAll(arguments[0])].map(each => each.innerText).join(' ')",
                        selector)
                .replaceAll("\\s+", " ")
                .strip();
    }

    int count(String selector) {
        return driver.findElements(By.cssSelector(selector)).size();
    }

    private static ConditionFactory patiently() {
        return await().atMost(Duration.ofSeconds(90))
                .pollInSameThread()
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(300))
                .ignoreExceptionsInstanceOf(WebDriverException.class);
    }

    public String awaitText(String selector, String... parts) {
        return patiently().until(() -> text(selector), text -> Stream.of(parts).allMatch(text::contains));
    }

    void awaitTrue(String expression, Object... arguments) {
        patiently().until(() -> run("return " + expression, arguments), "true"::equals);
    }

    void awaitNone(String selector) {
        patiently().until(() -> count(selector), number -> number == 0);
    }

    public void click(String selector) {
        patiently().untilAsserted(() -> {
            WebElement element = driver.findElement(By.cssSelector(selector));
            driver.executeScript("arguments[0].scrollIntoView({block: 'start'})", element);
            element.click();
        });
    }

    /** Unlike a click, this can't miss an element that an update moves at the same moment. */
    void type(String selector, CharSequence keys) {
        patiently().untilAsserted(() -> run("document.querySelector(arguments[0]).focus()", selector));
        press(keys);
    }

    void press(CharSequence... keys) {
        new Actions(driver).sendKeys(keys).perform();
    }

    /** The name of the element that has the focus, as a screen reader says it. */
    String focused() {
        return String.valueOf(driver.switchTo().activeElement().getAccessibleName());
    }

    void tabTo(String name) {
        for (int i = 0; i < 100 && !focused().startsWith(name); i++) {
            press(Keys.TAB);
        }
        assertThat(focused()).startsWith(name);
    }

    /** Returns the violations that axe-core finds, with all its rules. */
    String violations() throws IOException {
        if (run("return typeof axe").equals("undefined")) {
            try (InputStream axe = Objects.requireNonNull(Browser.class.getResourceAsStream("/axe.min.js"))) {
                run(new String(axe.readAllBytes(), StandardCharsets.UTF_8));
            }
        }
        return run(
                "return axe.run({preload: false, resultTypes: ['violations']}).then(found => found.violations.flatMap(rule => rule.nodes.map(at => `${rule.id} ${at.target} ${at.failureSummary}`)).join('\\n'))");
    }

    /** Returns the errors of scripts and the violations of the page's policy since the last call. */
    public List<String> errors() {
        return driver.manage().logs().get(LogType.BROWSER).getAll().stream()
                .map(LogEntry::getMessage)
                .filter(message -> !message.contains("Failed to load resource"))
                .toList();
    }

    /** With {@code -Pdrills}, keeps a picture in the folder {@code target/screenshots}. */
    void screenshot(String name) throws IOException {
        if (DRILLS) {
            Files.write(
                    Files.createDirectories(Path.of("target", "screenshots")).resolve(name + ".png"),
                    driver.getScreenshotAs(OutputType.BYTES));
        }
    }

    @Override
    public void close() {
        driver.quit();
    }
}
