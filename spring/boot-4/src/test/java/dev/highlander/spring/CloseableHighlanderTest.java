package dev.highlander.spring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.Highlander;
import dev.highlander.Singleton;
import dev.highlander.State;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;

/** Spring closes an {@link AutoCloseable} bean by default, which would move the end of singletons that the application started itself. */
class CloseableHighlanderTest {
    @Test
    void a_singleton_that_is_not_a_bean_outlives_the_bean_of_its_highlander() {
        Ran ran = new Ran();
        Fakes.granted().run(context -> {
            try (Singleton relay =
                    context.getBean(Highlander.class).run("relay", term -> ran.untilInterrupted("relay"))) {
                assertThat(ran.next()).isEqualTo("relay began");

                ((DefaultListableBeanFactory) context.getBeanFactory()).destroySingleton("highlander");

                assertThat(relay.state()).isNotEqualTo(State.CLOSED);
            }
        });
    }
}
