package dev.highlander.stacks;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.highlander.Highlander;
import dev.highlander.Singleton;
import dev.highlander.demo.Browser;
import dev.highlander.embedded.Ports;
import dev.highlander.job.Schedule;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;

/** The page of a Spring application in a real browser, below its context path, and behind a proxy that adds a path prefix. */
@EnabledOnOs(OS.LINUX)
class PageBehindProxyIT {
    private static final String PREFIX = "/ops/shop";

    private static final String CONTEXT = "/orders";

    private static Browser browser;

    private final int port = Ports.take();

    @BeforeAll
    static void openBrowser() {
        browser = new Browser();
    }

    @AfterAll
    static void closeBrowser() {
        if (browser != null) { // the tests are skipped without one
            browser.close();
        }
    }

    private ConfigurableApplicationContext start(Path locks, String... properties) {
        return new SpringApplicationBuilder(JerseyTest.Application.class)
                .properties("server.address=127.0.0.1", "server.port=" + port, "server.shutdown=immediate")
                .properties("highlander.url=" + locks.toUri(), "highlander.page.show-output=true")
                .properties("management.endpoints.web.exposure.include=highlander")
                .properties(properties)
                .run();
    }

    @Test
    @SuppressWarnings("try") // the job only has to be open
    void below_a_context_path_a_button_starts_a_run_whose_exception_is_shown(@TempDir Path locks) {
        try (var spring = start(
                        locks,
                        "server.servlet.context-path=" + CONTEXT,
                        "management.endpoint.highlander.access=unrestricted");
                Singleton job = spring.getBean(Highlander.class).schedule("export", Schedule.cron("@yearly"), run -> {
                    throw new IOException("the disk is full");
                })) {
            browser.open(URI.create("http://127.0.0.1:" + port + CONTEXT + "/actuator/highlander/page#key=export"));
            browser.awaitText(".summary", "Idle");
            browser.click("button[aria-label='Run now: export']");
            browser.click("dialog[open] .primary");
            browser.click(".runs a");

            browser.awaitText("pre", "java.io.IOException: the disk is full");
            assertThat(browser.errors()).isEmpty();
        }
    }

    @Test
    @SuppressWarnings("try") // the job only has to be open
    void an_open_run_gets_the_exception_with_which_it_ends(@TempDir Path locks) throws IOException {
        CountDownLatch mayFail = new CountDownLatch(1);
        HttpServer proxy = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        proxy.createContext(PREFIX, this::forward);
        proxy.start();
        try (var spring = start(locks);
                Singleton job = spring.getBean(Highlander.class).schedule("import", Schedule.oncePerTerm(), run -> {
                    mayFail.await();
                    throw new IOException("the disk is full");
                })) {
            browser.open(URI.create(
                    "http://127.0.0.1:" + proxy.getAddress().getPort() + PREFIX + "/actuator/highlander/page"));
            browser.awaitText(".keys a.outcome", "Running");
            browser.click(".keys a.outcome");
            browser.awaitText(".opened", "No output of import");

            mayFail.countDown();

            browser.awaitText(".runs", "Failed", "java.io.IOException: the disk is full");
            assertThat(browser.errors()).isEmpty();
        } finally {
            proxy.stop(0);
        }
    }

    private void forward(HttpExchange exchange) throws IOException {
        String path = exchange.getRequestURI().toString().substring(PREFIX.length());
        var call = (HttpURLConnection)
                URI.create("http://127.0.0.1:" + port + path).toURL().openConnection();
        call.setRequestProperty("Accept", exchange.getRequestHeaders().getFirst("Accept"));
        try (exchange;
                var body = call.getResponseCode() < 400 ? call.getInputStream() : call.getErrorStream()) {
            exchange.getResponseHeaders().set("Content-Type", call.getContentType());
            exchange.sendResponseHeaders(call.getResponseCode(), 0);
            body.transferTo(exchange.getResponseBody());
        }
    }
}
