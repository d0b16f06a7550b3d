package dev.highlander.cli.agent;

import dev.highlander.lock.Key;
import dev.highlander.lock.Namespace;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The option that names the {@link OutputFolder}. */
public final class OutputFiles {
    private final Path logs;

    @Option(
            names = "--output-directory",
            paramLabel = "DIR",
            order = 51,
            description = "The folder for the last output of each job. Default: /var/log/highlander if this user may"
                    + " write there, and otherwise ~/.local/state/highlander.")
    private @Nullable Path given;

    public OutputFiles() {
        this(Path.of("/var/log"));
    }

    OutputFiles(Path logs) {
        this.logs = logs;
    }

    /** The folder with the latest output of {@code key}. Without the option, that may be the one of highlander-cron.service. */
    public OutputFolder folderOf(Key key, Namespace namespace, Map<String, String> environment) {
        OutputFolder usual = new OutputFolder(directory(environment), namespace);
        OutputFolder ofCron = new OutputFolder(logs.resolve("highlander-cron"), namespace);
        return given == null && changedAt(ofCron, key) > changedAt(usual, key) ? ofCron : usual;
    }

    private static long changedAt(OutputFolder folder, Key key) {
        return folder.file(key).toFile().lastModified();
    }

    public Path directory(Map<String, String> environment) {
        if (given != null) {
            return given;
        }
        Path ofMachine = logs.resolve("highlander");
        if (Files.isWritable(Files.isDirectory(ofMachine) ? ofMachine : logs)) {
            return ofMachine;
        }
        String state = environment.getOrDefault("XDG_STATE_HOME", "");
        return state.isEmpty()
                ? Path.of(environment.getOrDefault("HOME", "/"), ".local", "state", "highlander")
                : Path.of(state, "highlander");
    }
}
