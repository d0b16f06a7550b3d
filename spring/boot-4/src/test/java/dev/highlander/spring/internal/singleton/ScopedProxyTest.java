package dev.highlander.spring.internal.singleton;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.spring.ClusterSingleton;
import dev.highlander.spring.Fakes;
import dev.highlander.spring.internal.SetupException;
import org.junit.jupiter.api.Test;
import org.springframework.context.annotation.Scope;
import org.springframework.context.annotation.ScopedProxyMode;

/**
 * A singleton in a bean of the request scope once failed for ever: there is no request where it runs, and the bean's proxy hid
 * its scope when the application started.
 */
class ScopedProxyTest {
    @Test
    void a_proxy_of_one_bean_for_each_use_is_refused() {
        Fakes.granted()
                .withUserConfiguration(OfRequest.class)
                .run(context -> assertThat(context)
                        .getFailure()
                        .isInstanceOf(SetupException.class)
                        .hasMessageContaining("there is not one bean of it but one for each use (its scope)"));
    }

    @Scope(value = "request", proxyMode = ScopedProxyMode.TARGET_CLASS)
    static class OfRequest {
        @ClusterSingleton("relay")
        void loop() {}
    }
}
