package dev.highlander.cli.run;

import dev.highlander.cli.input.Converters;
import dev.highlander.cli.input.ExitStatus;
import dev.highlander.cli.input.FailedException;
import dev.highlander.cli.input.PrintableText;
import dev.highlander.cli.log.Narrator;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The option {@code --http}. */
public final class HttpOptions {
    @Option(
            names = "--http",
            paramLabel = "[HOST:]PORT",
            order = 50,
            converter = OfAddress.class,
            description = {
                "Serve /health, /ready, /state, /metrics and an agent's page at this address. Without HOST, only this"
                        + " machine can connect.",
                "/health answers 200 or 503, and a standby is healthy. /ready answers 200 while the command runs here."
                        + " /state is JSON, and /metrics is for Prometheus."
            })
    private @Nullable InetSocketAddress address;

    /** Reads {@code HOST:PORT}, or {@code PORT} alone for the loopback address. */
    public static final class OfAddress extends Converters.Reader<InetSocketAddress> {
        @Override
        protected InetSocketAddress read(String text) {
            int colon = text.lastIndexOf(':');
            String host = colon < 0 ? "" : text.substring(0, colon).replaceAll("^\\[|\\]$", "");
            String port = text.substring(colon + 1);
            if ((colon >= 0 && host.isBlank()) || !port.matches("[0-9]{1,5}") || Integer.parseInt(port) > 65535) {
                throw new IllegalArgumentException("\"" + PrintableText.of(text)
                        + "\" is not an address. Write 8080 to answer this machine only, or 0.0.0.0:8080 to answer all"
                        + " machines.");
            }
            return host.isEmpty()
                    ? new InetSocketAddress(InetAddress.getLoopbackAddress(), Integer.parseInt(port))
                    : new InetSocketAddress(host, Integer.parseInt(port));
        }
    }

    /**
     * Opens the server and announces its address; returns null without {@code --http}.
     *
     * @throws FailedException if the address is unavailable
     */
    @Nullable
    public StatusServer open(Narrator narrator) {
        if (address == null) {
            return null;
        }
        StatusServer server = open(address);
        narrator.info("answering at " + server.address());
        return server;
    }

    public boolean isGiven() {
        return address != null;
    }

    /** Throws {@link FailedException} if the address is unavailable. */
    public static StatusServer open(InetSocketAddress wanted) {
        if (wanted.isUnresolved()) {
            throw FailedException.usage("The host of --http, " + PrintableText.of(wanted.getHostString())
                    + ", is unknown. Give an address of this machine, or 0.0.0.0 for all its addresses.");
        }
        try {
            return StatusServer.open(wanted);
        } catch (IOException e) {
            throw new FailedException(
                    ExitStatus.SYSTEM,
                    "Highlander can't listen at " + StatusServer.shown(wanted) + " for --http: " + e.getMessage()
                            + ". Give another port, or an address that this machine has.");
        }
    }
}
