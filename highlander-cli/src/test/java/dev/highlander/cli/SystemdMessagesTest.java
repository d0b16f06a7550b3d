package dev.highlander.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** systemd hears from each node that it is up and alive. A script stands for {@code systemd-notify}, which sends the messages. */
@EnabledOnOs(OS.LINUX)
@Tag("thorough")
class SystemdMessagesTest extends Commands {

    /** As systemd starts it. Its messages go to the file that is named as the node. */
    private Wrapper run(String node) throws IOException {
        Path tools = Files.createDirectory(directory.resolve(node + "-tools"));
        Path notify = Files.writeString(
                tools.resolve("systemd-notify"), "#!/bin/sh\necho \"$1\" >>'" + directory.resolve(node) + "'\n");
        Files.setPosixFilePermissions(notify, PosixFilePermissions.fromString("rwx------"));
        Wrapper wrapper = Wrapper.start(
                Map.of(
                        "PATH",
                        tools + ":" + System.getenv("PATH"),
                        "NOTIFY_SOCKET",
                        directory.resolve("notify").toString(),
                        "WATCHDOG_USEC",
                        "500000"),
                "run",
                "--key",
                "job",
                "--node",
                node,
                "--local",
                "--directory",
                directory.resolve("locks").toString(),
                "--",
                "sh",
                "-c",
                "echo \"up<$NOTIFY_SOCKET$WATCHDOG_USEC>\"; exec sleep 1000");
        killLater(wrapper);
        return wrapper;
    }

    private void awaitMessages(String node) {
        Path messages = directory.resolve(node);
        await().atMost(Duration.ofMinutes(2)).until(() -> Files.exists(messages) && Files.size(messages) > 30);
        assertThat(messages).content().startsWith("READY=1\nWATCHDOG=1\nWATCHDOG=1\n");
    }

    @Test
    void a_holder_and_a_standby_are_up_and_the_command_does_not_speak_for_them() throws Exception {
        Wrapper holder = run("node-a");
        assertThat(holder.awaitOut("up")).isEqualTo("up<>");
        Wrapper standby = run("node-b");

        awaitMessages("node-a");
        awaitMessages("node-b");

        assertThat(standby.out()).isEmpty();
    }
}
