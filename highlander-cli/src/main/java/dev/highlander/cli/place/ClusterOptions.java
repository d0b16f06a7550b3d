package dev.highlander.cli.place;

import dev.highlander.cli.input.Converters;
import dev.highlander.cli.input.FailedException;
import dev.highlander.cli.input.Passwords;
import dev.highlander.cli.input.Settings;
import dev.highlander.cli.input.Settings.Origin;
import dev.highlander.cluster.Detection;
import dev.highlander.lock.LockSettings;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of a peer cluster. */
final class ClusterOptions {
    /** The options that have no meaning without a cluster. */
    static final List<String> ABOUT_IT =
            List.of("peers", "dns", "bind", "quorum", "detection", "secret-file", "secret", "insecure");

    @Option(
            names = "--cluster",
            paramLabel = "NAME",
            order = 15,
            description = "Short for --locks cluster://NAME: the nodes hold the locks themselves, without a server.")
    private @Nullable String cluster;

    @Option(
            names = "--peers",
            paramLabel = "HOST:PORT,...",
            split = ",",
            hideParamSyntax = true,
            order = 16,
            description = "In a cluster: the addresses of the other nodes. The list may include this node. Default:"
                    + " this machine.")
    private List<String> peers = List.of();

    @Option(
            names = "--dns",
            paramLabel = "NAME",
            order = 17,
            description =
                    "In a cluster, instead of --peers: a DNS name that resolves to the addresses of all nodes, such as a headless service in Kubernetes. All nodes listen on the port of --bind.")
    private @Nullable String dns;

    @Option(
            names = "--bind",
            paramLabel = "HOST:PORT",
            order = 18,
            description = "In a cluster: the address of this machine at which other nodes find this one. Default: the"
                    + " first free port from 7800 on, on the loopback address.")
    private @Nullable String bind;

    @Option(
            names = "--quorum",
            paramLabel = "N",
            order = 19,
            description =
                    "In a cluster: how many nodes have to see each other for a command to run: more than half"
                            + " of all, 2 of 3. Each process counts as a node. With a quorum, two copies never run at once."
                            + " With 0, each side of a network split runs a copy. Required, unless --bind is a loopback address.")
    private @Nullable Integer quorum;

    @Option(
            names = "--detection",
            paramLabel = "SPEED",
            order = 19,
            converter = OfDetection.class,
            completionCandidates = OfDetection.class,
            description = "In a cluster: how soon a silent node counts as failed: quick (2 s), normal (5 s) or"
                    + " patient (20 s). The lease is as long, unless --lease is given. Default: normal.")
    private Detection detection = Detection.NORMAL;

    @Option(
            names = "--secret-file",
            paramLabel = "FILE",
            order = 19,
            description = "In a cluster: a file with the secret that all nodes share. It encrypts and authenticates"
                    + " their messages.")
    private @Nullable Path secretFile;

    @Option(
            names = "--secret",
            paramLabel = "SECRET",
            order = 19,
            description = "In a cluster: the secret itself, in HIGHLANDER_SECRET or the file of --config. It is"
                    + " refused on the command line, which every user of this machine can read.")
    private @Nullable String secret;

    @Option(
            names = "--insecure",
            order = 19,
            description = "In a cluster: allow unencrypted connections from any node, even on an address that other"
                    + " machines can reach.")
    private boolean insecure;

    private static final class OfDetection extends Converters.OfChoice<Detection> {
        OfDetection() {
            super(Detection.class);
        }
    }

    boolean isGiven() {
        return cluster != null;
    }

    /**
     * Adds these options to the settings of a cluster.
     *
     * @param named whether {@code --cluster} chose the lock service, rather than a URL
     * @throws FailedException if the options contradict each other, or expose the secret
     */
    LockSettings addTo(LockSettings given, boolean named, Settings settings) {
        if (!peers.isEmpty() && dns != null) {
            settings.refuseTie("peers", "dns");
        }
        LockSettings all = named && cluster != null ? given.set("name", cluster) : given;
        if (dns != null && !settings.outranks("peers", "dns")) {
            all = all.set("dns", dns);
        } else if (!peers.isEmpty()) {
            all = all.set("peers", String.join(",", peers));
        }
        if (bind != null) {
            all = all.set("bind", bind);
        }
        if (quorum != null) {
            all = all.set("quorum", quorum.toString());
        }
        if (settings.origin("detection") != Origin.DEFAULT) {
            all = all.set("detection", detection.name().toLowerCase(Locale.ROOT));
        }
        return withSecret(insecure ? all.set("insecure", "true") : all, settings);
    }

    private LockSettings withSecret(LockSettings all, Settings settings) {
        if (secret != null && settings.origin("secret") == Origin.COMMAND_LINE) {
            throw FailedException.usage(
                    "--secret is on the command line, which every user of this machine can read. Put"
                            + " the secret into HIGHLANDER_SECRET, or into a file that --secret-file names.");
        }
        if (secret != null && secretFile != null) {
            settings.refuseTie("secret", "secret-file");
        }
        if (secretFile != null && (secret == null || settings.outranks("secret-file", "secret"))) {
            Passwords.refuseReadable("The secret file", secretFile, "");
            return all.set("secret-file", secretFile.toString());
        }
        if (secret == null) {
            return all;
        }
        settings.file("secret").ifPresent(file -> Passwords.refuseReadable("The configuration file", file, ""));
        return all.set("secret", secret);
    }
}
