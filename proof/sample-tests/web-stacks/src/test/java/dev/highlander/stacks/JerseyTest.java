package dev.highlander.stacks;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.security.config.annotation.web.builders.HttpSecurity;
import org.springframework.security.web.SecurityFilterChain;

/** The endpoint and the page on Jersey, with Spring Security. */
class JerseyTest {
    private static final List<String> WRITES = List.of(
            "/a?standAside=1ms",
            "/a/b?standAside=1ms",
            "?action=pause&name=a/a",
            "/page/api/request?action=pause&name=a/b");

    @TempDir
    private Path locks;

    @EnableAutoConfiguration
    static class Application {
        /** Lets requests with a query pass, as an application without Spring Security does. */
        @Bean
        SecurityFilterChain csrf(HttpSecurity security) throws Exception {
            return security.csrf(csrf -> csrf.ignoringRequestMatchers(request -> request.getQueryString() != null))
                    .build();
        }
    }

    /** Another site can send a POST with a query and without a content type, and Jersey would accept it. */
    @Test
    void only_scripts_and_the_page_may_post() throws Exception {
        check();
    }

    @Test
    void the_same_holds_on_a_management_port() throws Exception {
        check("management.server.port=0", "management.server.address=127.0.0.1");
    }

    @Test
    void the_hint_names_the_limit_for_all_endpoints() throws Exception {
        String limit = "management.endpoints.access.max-permitted";
        try (Server server = new Server(Application.class, locks, limit + "=read-only")) {
            assertThat(server.get("/page/api/state").body()).contains("\"control\":\"off\"", limit);
        }
    }

    private void check(String... properties) throws Exception {
        try (Server server = new Server(Application.class, locks, properties)) {
            assertThat(server.get("/a/a").body()).contains("\"key\":\"a/a\"");
            for (String path : WRITES) {
                assertThat(server.post(path, "", "Origin", "http://other-site.example"))
                        .as(path)
                        .isEqualTo(400);
            }
            assertThat(server.post("/a?standAside=1ms", "", "User-Agent", "curl"))
                    .isEqualTo(200);

            String csrf =
                    server.get("/page").body().replaceFirst("(?s).*\"request-headers\" content=\"([^\"]*).*", "$1");
            assertThat(server.stepDown("X-CSRF-TOKEN=wrong")).isEqualTo(403);
            assertThat(server.stepDown(csrf)).isEqualTo(200);
        }
    }
}
