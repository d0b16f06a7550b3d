package dev.highlander.cli.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.highlander.cli.Wrapper;
import dev.highlander.cli.guard.Machine;
import dev.highlander.cli.run.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Sends mail through dma. The agent has its own mounts and no network, so the mail setup of this machine is out of its reach. */
@Tag("thorough")
@Execution(ExecutionMode.CONCURRENT)
class MailTest extends Agents {
    private static final String ISOLATE = """
            set -e
            cd "$0"
            mkdir -p -m 755 sbin etc etc/dma spool mail
            mkdir -p -m 777 spool/dma
            echo 'MAILNAME localhost' >etc/dma/dma.conf
            touch etc/aliases mail/root mail/nobody spool/dma/flush
            chmod 666 etc/aliases etc/dma/dma.conf mail/* spool/dma/flush
            mount -t overlay -o "lowerdir=$0/etc:/etc" overlay /etc
            mount --bind spool /var/spool
            mount --bind mail /var/mail
            mount --bind sbin /usr/sbin
            cd "$OLDPWD"
            exec env --default-signal=HUP "$@"
            """;

    private Path dma;

    @BeforeEach
    void needDma() throws Exception {
        Machine.assumeRoot();
        Optional<Path> found = Program.find("dma", System.getenv());
        assumeTrue(found.isPresent(), "There is no dma on the PATH (Debian's package dma has it).");
        dma = found.get();
        Machine.assumeWorks("unshare", "-mn", "sh", "-c", ISOLATE, directory.toString(), "true");
    }

    private Wrapper isolated(String node) throws IOException {
        return agentBy(List.of("unshare", "-mn", "sh", "-c", ISOLATE, directory.toString()), node);
    }

    @Test
    void output_and_failures_are_mailed_and_a_missing_sendmail_is_a_concern() throws Exception {
        write("early: {shell: 'true', every: 1d, mail-to: root}");
        Wrapper agent = isolated("a");
        agent.awaitErr("/usr/sbin/sendmail");
        agent.awaitErr("early: the run has succeeded");
        eventually(() -> assertThat(askHere("status")).contains("mail-to"));

        Files.copy(dma, directory.resolve("sbin/sendmail"));
        Files.createDirectory(directory.resolve("volume"));
        Files.writeString(directory.resolve("volume/env"), "A=1\n");
        write("""
                unmounted: {shell: 'rm -r DIR/volume; exit 4', working-directory: DIR/volume, environment-file: DIR/volume/env, EACH}
                report: {shell: 'printf "Bcc: nobody\\n.\\na=\\0\\r \\nend"', user: nobody, environment: {PATH: /none}, EACH}
                large: {shell: 'printf "%070000d\\n" 7; sleep 600 &', background: keep, keep-output: false, EACH}
                silent: {shell: 'true', EACH}
                chatty: {shell: echo fine, mail-on: failure, EACH}
                broken: {shell: exit 3, mail-on: failure, retries: 1, retry-pause: 1s, EACH}
                a=?b: {shell: echo encoded, EACH}
                """.replace("EACH", "every: 1d, mail-to: root"));
        agent.signal("HUP");
        agent.awaitErr("silent: the run has succeeded");
        agent.awaitErr("chatty: the run has succeeded");
        eventually(() -> assertThat(mails()).hasSize(6));
        eventually(() -> assertThat(askHere("status")).doesNotContain("mail-to"));
        agent.signal("TERM");
        assertThat(agent.await()).isZero();

        eventually(() -> assertThat(mails())
                .satisfiesExactlyInAnyOrder(
                        mail -> assertThat(mail)
                                .startsWith("nobody@")
                                .contains("] report on a: succeeded\n", "\n\nBcc: nobody\n.\na=\0\r \nend\n"),
                        mail -> assertThat(mail).contains(" 4465 bytes", "\n" + "0".repeat(65_534) + "7\n"),
                        mail -> assertThat(mail).contains("] broken on a: failed\n", "exit status 3", "retry"),
                        mail -> assertThat(mail)
                                .contains("] broken on a: failed\n", "try 2")
                                .doesNotContain("retry"),
                        mail -> assertThat(mail).contains("] unmounted on a: failed\n"),
                        mail -> assertThat(mail).contains("Subject: =?UTF-8?B?", "encoded")));
        assertThat(directory.resolve("mail/nobody")).isEmptyFile();
    }

    @Test
    void a_silent_failure_is_mailed_once_and_so_is_the_move_of_a_crontab() throws Exception {
        Files.copy(dma, directory.resolve("sbin/sendmail"));
        String crontab = """
                dump: {shell: 'true', every: 1d, same-machine: shop, mail-to: root}
                upload: {shell: 'true', every: 1d, same-machine: shop, mail-to: root}
                """;
        int hoursToNoon = 12 - LocalTime.now(ZoneOffset.UTC).getHour();
        write(crontab
                + "poll: {shell: 'false', schedule: '0 0 29 2 *', mail-to: root, zone: 'Etc/GMT%+d'}"
                        .formatted(-hoursToNoon));
        Wrapper first = isolated("a");
        startByHand("poll");
        awaitHistory("poll", "failed");
        startByHand("poll");
        eventually(() -> assertThat(askHere("history", "poll")).containsPattern("exit status 1.*exit status 1"));
        awaitHistory("dump", "succeeded");
        awaitHistory("upload", "succeeded");
        first.signal("TERM");
        assertThat(first.await()).isZero();

        for (int starts = 0; starts < 2; starts++) {
            Wrapper next = isolated("b");
            eventually(() -> assertThat(askHere("status")).contains("dump idle b", "upload idle b"));
            eventually(() -> assertThat(mails()).hasSizeGreaterThan(1));
            next.signal("TERM");
            assertThat(next.await()).isZero();
        }

        assertThat(mails())
                .satisfiesExactlyInAnyOrder(
                        mail -> assertThat(mail).contains("] poll on a: failed\n", "once a day"),
                        mail -> assertThat(mail)
                                .contains(
                                        "] shop has moved from a to b\n",
                                        "Files that they wrote on a",
                                        "highlander move shop --to a"));
    }

    private List<String> mails() throws IOException {
        return Stream.of(Files.readString(directory.resolve("mail/root")).split("(?m)^From ", -1))
                .skip(1)
                .map(MailTextTest::decoded)
                .toList();
    }
}
