package dev.highlander.cli.agent;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The option that names the {@link OutputFolder}. */
public final class OutputFiles {
    private static final Path OF_MACHINE = Path.of("/var/log/highlander");

    @Option(
            names = "--output-directory",
            paramLabel = "DIR",
            order = 51,
            description = "The folder for the last output of each job. Default: /var/log/highlander if this user may"
                    + " write there, and otherwise ~/.local/state/highlander.")
    private @Nullable Path given;

    public Path directory(Map<String, String> environment) {
        if (given != null) {
            return given;
        }
        if (Files.isWritable(Files.isDirectory(OF_MACHINE) ? OF_MACHINE : OF_MACHINE.resolveSibling(""))) {
            return OF_MACHINE;
        }
        String state = environment.getOrDefault("XDG_STATE_HOME", "");
        return state.isEmpty()
                ? Path.of(environment.getOrDefault("HOME", "/"), ".local", "state", "highlander")
                : Path.of(state, "highlander");
    }
}
