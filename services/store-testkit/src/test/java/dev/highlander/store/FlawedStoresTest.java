package dev.highlander.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import dev.highlander.store.spi.Store;
import dev.highlander.store.spi.testkit.StoreContract;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.concurrent.Phaser;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.platform.testkit.engine.EngineTestKit;
import org.junit.platform.testkit.engine.Events;

/** Runs the whole contract against stores that are broken on purpose. */
@Tag("slow")
class FlawedStoresTest {
    @ParameterizedTest
    @EnumSource
    void a_flaw_fails_its_test_and_no_other(Flaw flaw) {
        Events tests = EngineTestKit.engine("junit-jupiter")
                .selectors(selectClass(Contract.class))
                .configurationParameter("flaw", flaw.name())
                .execute()
                .testEvents();

        assertThat(tests.aborted().list()).isEmpty();
        assertThat(tests.failed().map(test -> test.getTestDescriptor().getDisplayName()))
                .singleElement()
                .asString()
                .startsWith(flaw.test);
    }

    @Test
    void each_test_has_a_flaw() {
        assertThat(Stream.of(StoreContract.class.getDeclaredMethods())
                        .filter(method -> method.isAnnotationPresent(Test.class)))
                .map(Method::getName)
                .isNotEmpty()
                .allMatch(test -> Stream.of(Flaw.values()).anyMatch(flaw -> test.startsWith(flaw.test)));
    }

    static class Contract extends MemoryStoreTest {
        private final Phaser racers = new Phaser(12);
        private Flaw flaw;
        private boolean waitsInVain;

        @RegisterExtension
        final BeforeEachCallback setUp = context -> {
            flaw = context.getConfigurationParameter("flaw", Flaw::valueOf).orElseThrow();
            waitsInVain = flaw.exhaustsPatience() && context.getDisplayName().startsWith(flaw.test);
        };

        @Override
        protected Store open(Duration limit) {
            return new FlawedStore(shared, flaw, racers);
        }

        @Override
        protected Duration patience() {
            return waitsInVain ? Duration.ofMillis(500) : super.patience();
        }
    }
}
