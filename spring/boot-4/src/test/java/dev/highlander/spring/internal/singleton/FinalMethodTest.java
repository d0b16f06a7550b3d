package dev.highlander.spring.internal.singleton;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.spring.ClusterSingleton;
import dev.highlander.spring.Fakes;
import org.junit.jupiter.api.Test;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** A final method of a bean with a proxy once ran in the proxy, where all fields are null, and failed for ever. */
class FinalMethodTest {
    @Test
    void a_method_that_its_proxy_does_not_hand_on_is_refused() {
        Fakes.granted()
                .withUserConfiguration(Proxied.class)
                .run(context -> assertThat(context)
                        .getFailure()
                        .rootCause()
                        .hasMessageContaining("It is final, so it would run in the proxy"));
    }

    @Configuration(proxyBeanMethods = false)
    static class Proxied {
        @Bean
        Object relay() {
            ProxyFactory proxy = new ProxyFactory(new Relay());
            proxy.setProxyTargetClass(true);
            return proxy.getProxy();
        }
    }

    static class Relay {
        @ClusterSingleton("relay")
        final void loop() {}
    }
}
