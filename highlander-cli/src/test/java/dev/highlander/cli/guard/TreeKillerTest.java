package dev.highlander.cli.guard;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

@EnabledOnOs(OS.LINUX)
@Tag("slow")
class TreeKillerTest {
    @Test
    void finds_the_children_of_a_process() throws Exception {
        Process parent = new ProcessBuilder("sh", "-c", "sleep 1000 & sleep 1000 & wait").start();
        try {
            await().atMost(Duration.ofMinutes(2))
                    .untilAsserted(() -> assertThat(TreeKiller.children(parent.toHandle()))
                            .hasSize(2)
                            .containsExactlyInAnyOrderElementsOf(
                                    parent.children().toList()));
        } finally {
            parent.descendants().forEach(ProcessHandle::destroyForcibly);
            parent.destroyForcibly();
        }
        parent.waitFor();
        assertThat(TreeKiller.children(parent.toHandle())).isEmpty();
    }

    /** The shell stands for unshare 2.38, which ends with the status 1 if it sees its child killed. */
    @Test
    void a_killed_namespace_has_the_status_of_a_kill_although_the_killer_pauses() throws Exception {
        Process outside = new ProcessBuilder("sh", "-c", "sleep 1000; exit 1").start();
        ProcessHandle first = await().atMost(Duration.ofMinutes(2))
                .until(() -> outside.children().toList(), children -> !children.isEmpty())
                .get(0);
        ProcessHandle pausing = (ProcessHandle) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {ProcessHandle.class}, (proxy, method, arguments) -> {
                    Object result = method.invoke(first, arguments);
                    if (method.getName().equals("destroyForcibly")) {
                        outside.onExit().get(2, TimeUnit.MINUTES);
                    }
                    return result;
                });

        TreeKiller.killNamespace(outside.toHandle(), List.of(pausing));

        assertThat(outside.waitFor()).isEqualTo(137);
        await().atMost(Duration.ofMinutes(2)).until(() -> !MarkedProcesses.lives(first));
    }

    /** When the parent of a namespace has ended, another process may get its id. The guard must not kill the children of that one. */
    @Test
    void who_has_the_number_of_a_dead_parent_is_left_alone() throws Exception {
        Process first = new ProcessBuilder("sleep", "1000").start();
        Process stranger = new ProcessBuilder("sh", "-c", "sh -c 'echo up; sleep 1000; true'; true").start();
        try {
            assertThat(stranger.inputReader().readLine()).isEqualTo("up");
            await().atMost(Duration.ofMinutes(2))
                    .until(() -> stranger.descendants().count() == 2);

            assertThat(TreeKiller.inside(stranger.toHandle(), List.of(first.toHandle())))
                    .containsExactly(first.toHandle());
        } finally {
            first.destroyForcibly();
            stranger.descendants().forEach(ProcessHandle::destroyForcibly);
            stranger.destroyForcibly();
        }
    }
}
