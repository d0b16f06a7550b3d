package dev.highlander.cli.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import dev.highlander.Highlander;
import dev.highlander.Singleton;
import dev.highlander.State;
import dev.highlander.WhenStuck;
import dev.highlander.lock.Key;
import dev.highlander.lock.LocalLocks;
import dev.highlander.lock.StuckChildException;
import dev.highlander.supervisor.Child;
import dev.highlander.supervisor.Exit;
import dev.highlander.supervisor.Shutdown;
import dev.highlander.supervisor.StopReason;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** The library's error about an ignored kill says how to change a Java program, so the command must keep it out of its log. */
@Tag("slow")
class LogSetupTest {
    @TempDir
    private Path directory;

    /** Ends when the test lets it. */
    private static final class Stubborn implements Child {
        private final CompletableFuture<Exit> ended = new CompletableFuture<>();

        @Override
        public CompletionStage<Exit> ended() {
            return ended;
        }

        @Override
        public void stop(StopReason why, long killBy) {}

        @Override
        public void kill(StopReason why) {}
    }

    @Test
    void the_error_about_an_ignored_kill_is_recognized() {
        List<ILoggingEvent> errors = new CopyOnWriteArrayList<>();
        AppenderBase<ILoggingEvent> appender = new AppenderBase<>() {
            @Override
            protected void append(ILoggingEvent event) {
                if (event.getLevel() == Level.ERROR) {
                    errors.add(event);
                }
            }
        };
        appender.start();
        Logger logger = (Logger) LoggerFactory.getLogger("dev.highlander");
        logger.addAppender(appender);
        Stubborn child = new Stubborn();
        try (LocalLocks locks = LocalLocks.builder().directory(directory).open()) {
            Highlander highlander =
                    Highlander.with(locks).whenStuck(WhenStuck.REPORT).withoutShutdownHook();
            Singleton singleton = highlander.start(
                    Key.of("job"),
                    highlander.child("job", term -> child).shutdown(Shutdown.grace(Duration.ofMillis(1))));
            await().atMost(Duration.ofMinutes(2)).until(() -> singleton.state() == State.RUNNING);
            try {
                singleton.close();
            } catch (StuckChildException e) {
                // It is.
            }

            await().atMost(Duration.ofMinutes(2)).until(() -> !errors.isEmpty());
            child.ended.complete(Exit.stopped());
            singleton.closed().toCompletableFuture().join();
        } finally {
            logger.detachAppender(appender);
        }

        assertThat(errors).allMatch(LogSetup::isToldOtherwise);
    }
}
