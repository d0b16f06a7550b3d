package dev.highlander.cli;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.Map;

/** Takes the paths that most tests take, so that their classes get into the {@link ClassArchive}. */
final class Rehearsal {
    private Rehearsal() {}

    /** The only argument is a directory for lock files. */
    public static void main(String[] args) throws IOException {
        Cli cli = new Cli(Map.of("PATH", System.getenv("PATH")), System.out, System.err);
        int status =
                cli.run("run", "-v", "--local", "--directory", args[0], "--key=k", "--http=0", "--once-per=1h", "true");
        try (Socket refusing = new Socket()) {
            refusing.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
            cli.run("status", "--postgres=postgres://127.0.0.1:" + refusing.getLocalPort() + "/none");
        }
        System.exit(status);
    }
}
