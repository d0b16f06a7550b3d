package dev.highlander.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.highlander.Highlander;
import dev.highlander.Request;
import dev.highlander.Singleton;
import dev.highlander.State;
import dev.highlander.lock.Lease;
import dev.highlander.lock.Locks;
import dev.highlander.spring.internal.connections.TermConnections;
import dev.highlander.supervisor.ChildSpec;
import dev.highlander.testkit.FakeLocks;
import dev.highlander.time.Time;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.web.client.RestClient;
import org.springframework.web.reactive.function.client.WebClient;

/** With {@code highlander.enabled=false}, nothing runs, but the beans that the guide names can still be injected. */
@Tag("slow")
class SwitchedOffTest {
    private static final String SENT = "http://mail-relay.singleton/sent";

    private final ApplicationContextRunner application =
            Fakes.complete().withBean(FakeLocks.class, () -> FakeLocks.withLease(Time.system(), Lease.DEFAULT));
    private final ApplicationContextRunner off = Fakes.complete().withPropertyValues("highlander.enabled=false");

    @Test
    void the_application_starts_and_claims_no_key() {
        FakeLocks locks = FakeLocks.withoutLease(Time.system()).automatic();
        List<Singleton> opened = new ArrayList<>();
        off.withBean(FakeLocks.class, () -> locks)
                .withUserConfiguration(Injects.class, Children.class)
                .run(context -> {
                    opened.add(context.getBean(Injects.class).highlander().run("relay", term -> {}));

                    assertThat(opened).noneMatch(Singleton::isCandidate);
                    assertThat(locks.claimed()).isZero();
                });

        assertThat(opened).extracting(Singleton::state).containsExactly(State.CLOSED);
    }

    @Test
    void each_request_fails_and_names_the_setting() {
        off.withUserConfiguration(Injects.class).run(context -> {
            Injects beans = context.getBean(Injects.class);
            RestClient client =
                    RestClient.builder().requestInterceptor(beans.requests()).build();
            WebClient reactive = WebClient.builder().filter(beans.reactive()).build();

            assertThatThrownBy(() -> client.get().uri(SENT).retrieve().toBodilessEntity())
                    .hasMessageContainingAll("mail-relay", "highlander.enabled=false");
            assertThatThrownBy(() -> reactive.get()
                            .uri(SENT)
                            .retrieve()
                            .toBodilessEntity()
                            .block())
                    .hasMessageContainingAll("mail-relay", "highlander.enabled=false");
            assertThatThrownBy(() -> beans.highlander()
                            .request(Request.pause("mail-relay").force()))
                    .hasMessageContaining("highlander.enabled=false");
            assertThatThrownBy(() -> beans.highlander().status()).hasMessageContaining("highlander.enabled=false");
        });
    }

    @Test
    void a_bean_of_the_application_is_preferred() {
        Highlander own = Highlander.with(FakeLocks.withoutLease(Time.system()));
        off.withBean("own", Highlander.class, () -> own)
                .withUserConfiguration(Injects.class)
                .run(context ->
                        assertThat(context.getBean(Injects.class).highlander()).isSameAs(own));
    }

    @Test
    void a_child_context_that_is_switched_on_has_real_locks() {
        off.withUserConfiguration(Injects.class)
                .run(parent -> Fakes.complete()
                        .withParent(parent.getSourceApplicationContext())
                        .withPropertyValues("highlander.enabled=true")
                        .withBean(FakeLocks.class, () -> FakeLocks.withoutLease(Time.system()))
                        .withUserConfiguration(Injects.class)
                        .run(child -> assertThat(child.getBean(Injects.class)
                                        .highlander()
                                        .locks())
                                .isSameAs(child.getBean(Locks.class))));
    }

    @Test
    void clients_and_spring_integration_may_be_absent() {
        off.withClassLoader(new FilteredClassLoader("org.springframework.web", "org.springframework.integration"))
                .run(context -> assertThat(context).hasNotFailed());
    }

    /** An instance with {@code HIGHLANDER_ENABLED=0} must not run the singletons of production. */
    @Test
    void each_word_for_false_switches_it_off() {
        for (String word : List.of("0", "no", "OFF", "false")) {
            application
                    .withPropertyValues("highlander.enabled=" + word)
                    .run(context -> assertThat(context)
                            .as(word)
                            .hasNotFailed()
                            .doesNotHaveBean(Highlander.class)
                            .doesNotHaveBean(ApplicationDatabases.class));
        }
    }

    @Test
    void each_word_for_true_leaves_it_on() {
        for (String word : List.of("1", "yes")) {
            application
                    .withPropertyValues("highlander.enabled=" + word)
                    .run(context -> assertThat(context)
                            .as(word)
                            .hasSingleBean(Highlander.class)
                            .hasSingleBean(ApplicationDatabases.class));
        }
    }

    @Test
    void connections_are_left_alone_for_each_word_for_false() {
        application
                .withPropertyValues("highlander.abort-connections=0")
                .run(context ->
                        assertThat(context).hasSingleBean(Highlander.class).doesNotHaveBean(TermConnections.class));
    }

    record Injects(Highlander highlander, SingletonRequests requests, ReactiveSingletonRequests reactive) {}

    static class Children {
        @Bean
        ChildSpec leader(LeaderRoles roles) {
            return roles.role("reports");
        }

        @Bean
        ChildSpec relay(Highlander highlander) {
            return highlander.task("relay", term -> {});
        }
    }
}
