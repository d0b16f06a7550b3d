package dev.highlander.stacks;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.security.config.web.server.ServerHttpSecurity;
import org.springframework.security.web.server.SecurityWebFilterChain;

/** The endpoint and the page on WebFlux, where the path {@code a/b} must not be taken for {@code a/a/b}. */
class WebFluxTest {
    @EnableAutoConfiguration
    static class Application {
        @Bean
        SecurityWebFilterChain defaultCsrf(ServerHttpSecurity security) {
            return security.build();
        }
    }

    @Test
    void keys_with_slashes_and_the_page_work(@TempDir Path locks) throws Exception {
        try (Server server = new Server(Application.class, locks, "spring.main.web-application-type=reactive")) {
            for (String key : Server.KEYS) {
                assertThat(server.get("/" + key).body()).contains("\"key\":\"" + key + "\"");
            }
            assertThat(server.get("/page/api/state").body()).contains("\"control\":\"on\"");

            String csrf =
                    server.get("/page").headers().firstValue("Highlander-Csrf").orElseThrow();
            assertThat(server.stepDown("X-CSRF-TOKEN=wrong")).isEqualTo(403);
            assertThat(server.stepDown(csrf)).isEqualTo(200);
        }
    }
}
