package dev.highlander.cli.page;

import dev.highlander.cli.input.PrintableText;
import dev.highlander.cli.run.IncomingRequest;
import dev.highlander.page.internal.Page.Reply;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Decides whether a request may use the page's API. This class has no threads, no I/O and no clock.
 *
 * @param hosts the names under which browsers may reach the page, in lower case
 */
record Gate(Set<String> hosts, Optional<String> token) {
    /** Another site can make its own name point to this machine, but it can't do that with these names. */
    private static final Pattern ALWAYS_OURS =
            Pattern.compile("[0-9]+(\\.[0-9]+){3}|\\[[0-9a-f:.]+]|(.*\\.)?localhost");

    /** The login of a proxy may need the header {@code Authorization}. */
    private static final String TOKEN_HEADER = "Highlander-Token";

    /** Returns the refusal of a request that another site has made the browser send. */
    Optional<Reply> checkSite(IncomingRequest request) {
        String host = request.header("Host").orElse("localhost").toLowerCase(Locale.ROOT);
        if (!ALWAYS_OURS.matcher(nameOf(host)).matches() && !hosts.contains(nameOf(host))) {
            return Optional.of(Reply.error(
                    403,
                    "The page is not served under the host name " + PrintableText.of(nameOf(host))
                            + ". If that name is yours, give it to --allow-host."));
        }
        // Browsers send the first header only to HTTPS and to this machine. A proxy may have changed the host.
        boolean isOwn = request.header("Sec-Fetch-Site")
                .map(site -> site.equals("same-origin") || site.equals("none"))
                .or(() -> request.header("Origin")
                        .map(origin -> origin.toLowerCase(Locale.ROOT).replaceFirst("^https?://", ""))
                        .map(origin -> origin.equals(host) || hosts.contains(nameOf(origin))))
                .orElse(true);
        return isOwn
                ? Optional.empty()
                : Optional.of(
                        Reply.error(
                                403,
                                "The request comes from another site. If the page is behind a proxy, give the proxy's name to --allow-host."));
    }

    /** Returns the refusal of a request without the right token. The status 401 would make a browser forget its login at a proxy. */
    Optional<Reply> checkToken(IncomingRequest request) {
        Optional<String> given = request.header(TOKEN_HEADER);
        if (given.isEmpty()) {
            return Optional.of(Reply.error(
                    403, "The header " + TOKEN_HEADER + " is missing. Send the password from --token-file in it."));
        }
        boolean isRight = token.filter(own -> MessageDigest.isEqual(
                        given.get().getBytes(StandardCharsets.UTF_8), own.getBytes(StandardCharsets.UTF_8)))
                .isPresent();
        return isRight
                ? Optional.empty()
                : Optional.of(Reply.error(403, "The password is wrong. It is in the file that --token-file names."));
    }

    static String nameOf(String hostAndPort) {
        return hostAndPort.replaceFirst(":[0-9]*$", "");
    }

    @Override
    public String toString() {
        return "Gate" + hosts;
    }
}
