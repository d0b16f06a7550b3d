package dev.highlander.spring.test;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.springframework.context.annotation.Import;

/**
 * Replaces the locks of a test's application with a bean of the type {@link dev.highlander.testkit.FakeLocks}, which needs no
 * database. By default, each key is granted at once, and kept until the test takes it away.
 *
 * <pre>{@code
 * @SpringBootTest
 * @AutoConfigureFakeLocks
 * class MailRelayTest {
 *     @Autowired
 *     FakeLocks locks;
 *     ...
 *     locks.lose(Key.of("mail-relay"), Loss.DISCONNECTED);
 * }
 * }</pre>
 *
 * <p>The locks use the real clock. Spring caches contexts between tests, and with them the state of their locks. Add {@code
 * @DirtiesContext} to a test that does not undo its changes.
 */
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@Documented
@Inherited
@Import(FakeLocksRegistrar.class)
public @interface AutoConfigureFakeLocks {
    /** Selects the keys that the test holds from the start. */
    Holds holds() default Holds.ALL;

    /** The keys that a test holds from the start. */
    enum Holds {
        /** Each key is granted at once. */
        ALL,
        /** Each singleton waits until the test calls {@link dev.highlander.testkit.FakeLocks#grant}. */
        NONE
    }
}
