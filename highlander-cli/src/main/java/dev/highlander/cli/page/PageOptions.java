package dev.highlander.cli.page;

import dev.highlander.cli.input.FailedException;
import dev.highlander.cli.input.Passwords;
import dev.highlander.cli.input.PrintableText;
import dev.highlander.cli.input.Settings;
import dev.highlander.cli.run.StatusServer;
import dev.highlander.internal.settings.TextFile;
import dev.highlander.lock.Namespace;
import dev.highlander.lock.Node;
import dev.highlander.page.internal.Page;
import dev.highlander.page.internal.Picture.Permit;
import dev.highlander.page.internal.Picture.Site;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that say who may use the page. */
public final class PageOptions extends Settings.Aware {
    private static final int MIN_TOKEN_LENGTH = 16;
    private static final String MAKE_ONE = "(umask 077; openssl rand -hex 24 >FILE) makes one.";

    @Option(
            names = "--token-file",
            paramLabel = "FILE",
            order = 52,
            description = "A file with a secret of " + MIN_TOKEN_LENGTH
                    + " characters or more. The dashboard shows the output of jobs to" + " those who enter it.")
    private @Nullable Path tokenFile;

    @Option(
            names = "--control",
            order = 53,
            description =
                    "Let users who have the password start and stop runs, acknowledge failures, pause, resume and move keys, and drain and undrain nodes"
                            + " on the dashboard. Default: the dashboard is read-only.")
    private boolean control;

    @Option(
            names = "--allow-host",
            paramLabel = "NAMES",
            order = 54,
            description =
                    "Further names under which browsers reach the dashboard, such as that of a proxy, with commas between them."
                            + " IP addresses, localhost and the name of this machine always work.")
    private String allowed = "";

    /** Refuses these options on the command line of an agent that has no port. A shared configuration file may have them. */
    public void refuseUnused() {
        settings.refuseOnCommandLine(
                List.of("token-file", "control", "allow-host"),
                "applies to the page, which needs --http. Give both or neither.");
    }

    /** Checks the options, and reads the token. Throws {@link FailedException} if one is wrong. */
    public Access access() {
        if (control && tokenFile == null) {
            throw FailedException.usage(
                    settings.shown("control") + " needs a password. Give a file to --token-file; " + MAKE_ONE);
        }
        return new Access(new Gate(hosts(), Optional.ofNullable(tokenFile).map(this::token)));
    }

    private Set<String> hosts() {
        Set<String> hosts = new HashSet<>(Set.of(Node.here().lastingName().toLowerCase(Locale.ROOT)));
        for (String given : allowed.toLowerCase(Locale.ROOT).split("[,\\s]+", -1)) {
            String name = Gate.nameOf(given.replaceFirst("^https?://", "").replaceFirst("/.*", ""));
            if (!name.matches("[a-z0-9._-]*")) {
                throw FailedException.usage("\"" + PrintableText.of(given) + "\" in " + settings.shown("allow-host")
                        + " is not the name of a host. Write each name in full, such as ops.example.com.");
            }
            hosts.add(name);
        }
        hosts.remove("");
        return hosts;
    }

    private String token(Path file) {
        String shown = "The token file " + PrintableText.of(file.toString());
        String token = TextFile.read(
                        file, 1024, why -> FailedException.usage(shown + " can't be read: " + why + ". " + MAKE_ONE))
                .strip();
        Passwords.refuseReadable("The token file", file, "");
        if (!token.matches("[ -~]{" + MIN_TOKEN_LENGTH + ",}")) {
            throw FailedException.usage(
                    shown + " must have one line of " + MIN_TOKEN_LENGTH + " or more ASCII characters. " + MAKE_ONE);
        }
        return token;
    }

    /** The checked options. */
    public final class Access {
        private final Gate gate;

        private Access(Gate gate) {
            this.gate = gate;
        }

        /** Makes the page, which reads the lock service until it has had no viewer for {@code linger}. */
        public Page page(LockServiceSource source, Namespace namespace, Duration linger) {
            Site site = new Site(
                    namespace.name(),
                    source.place().toString(),
                    control ? Permit.TOKEN : Permit.OFF,
                    "Start highlander with --control and --token-file to get buttons.",
                    gate.token().isPresent() ? Permit.TOKEN : Permit.OFF,
                    "Start highlander with --token-file to see it here, or run highlander logs.");
            return new Page(source, site, linger);
        }

        public StatusServer.Routes routes(Page page, StatusServer server) {
            if (gate.token().isPresent() && !server.isLoopback()) {
                settings.warn("The page at " + server.address()
                        + " has no TLS, so others on the network can read its password. Put it behind a"
                        + " proxy with HTTPS, or reach it through a tunnel.");
            }
            return new PageRoutes(page, gate);
        }
    }
}
