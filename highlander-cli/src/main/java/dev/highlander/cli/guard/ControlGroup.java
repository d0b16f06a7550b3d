package dev.highlander.cli.guard;

import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The control group of one command.
 *
 * @param home the group of this process
 * @param directory the command's group, inside {@code home}
 */
record ControlGroup(Path home, Path directory) implements Enclosure {
    private static final System.Logger LOG = System.getLogger("dev.highlander.cli");
    private static final String PROCESSES = "cgroup.procs";

    /** Moves this process, with all its threads, into the group. A new process starts in its parent's group. */
    void enter() throws IOException {
        move(directory);
    }

    void leave() throws IOException {
        move(home);
    }

    /**
     * Kills the group if the command has started and this process can't leave. This process and the command then die at once.
     * Otherwise a later kill of the command would take this process with it.
     */
    private void leave(boolean started) throws IOException {
        try {
            leave();
        } catch (IOException e) {
            if (started) {
                kill();
            }
            throw e;
        }
    }

    private static void move(Path group) throws IOException {
        write(group.resolve(PROCESSES), Long.toString(ProcessHandle.current().pid()));
    }

    private static void write(Path file, String text) throws IOException {
        Files.write(file, text.getBytes(StandardCharsets.US_ASCII));
    }

    /**
     * Enters the group, starts the command, and leaves again. Starting through a helper program instead would change the
     * command's environment and the error of a failed start. If the guard kills the group meanwhile, it moves this process out
     * first.
     */
    @Override
    public Process start(ProcessBuilder command) throws IOException {
        enter();
        boolean started = false;
        try {
            Process process = command.start();
            started = true;
            return process;
        } finally {
            leave(started);
        }
    }

    @Override
    public Optional<String> order() {
        return Optional.of("group " + ProcessHandle.current().pid() + " " + directory);
    }

    @Override
    public boolean listsAll() {
        return true;
    }

    @Override
    public Set<ProcessHandle> members() throws IOException {
        Set<ProcessHandle> members = new HashSet<>();
        for (Path group : groups()) {
            try {
                for (String pid : Files.readAllLines(group.resolve(PROCESSES), StandardCharsets.US_ASCII)) {
                    ProcessHandle.of(Long.parseLong(pid)).ifPresent(members::add);
                }
            } catch (NoSuchFileException e) {
                LOG.log(Level.DEBUG, "A control group was removed while it was being read.", e);
            }
        }
        members.remove(ProcessHandle.current());
        return members;
    }

    /** This group and the command's own subgroups, the innermost first. */
    private List<Path> groups() throws IOException {
        List<Path> groups = new ArrayList<>();
        Files.walkFileTree(directory, new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult visitFileFailed(Path file, IOException e) throws IOException {
                return unlessGone(e);
            }

            @Override
            public FileVisitResult postVisitDirectory(Path group, @Nullable IOException e) throws IOException {
                groups.add(group);
                return e == null ? FileVisitResult.CONTINUE : unlessGone(e);
            }
        });
        return groups;
    }

    /** The command or the guard may remove groups during the walk. */
    private static FileVisitResult unlessGone(IOException e) throws IOException {
        if (e instanceof NoSuchFileException) {
            return FileVisitResult.CONTINUE;
        }
        throw e;
    }

    @Override
    public boolean isEmpty() {
        try {
            return Files.readAllLines(directory.resolve("cgroup.events"), StandardCharsets.US_ASCII)
                    .contains("populated 0");
        } catch (NoSuchFileException _) {
            return true; // the guard has removed the group
        } catch (IOException e) {
            LOG.log(Level.WARNING, "Highlander can't tell whether the control group " + directory + " is empty.", e);
            return false;
        }
    }

    @Override
    public void kill() {
        try {
            write(directory.resolve("cgroup.kill"), "1");
        } catch (NoSuchFileException e) {
            LOG.log(Level.DEBUG, "The control group no longer exists.", e);
        } catch (IOException e) {
            LOG.log(
                    Level.WARNING,
                    "The control group " + directory + " can't be killed, so its processes may still run.",
                    e);
        }
    }

    @Override
    public void close() {
        try {
            for (Path group : groups()) {
                Files.deleteIfExists(group);
            }
        } catch (IOException e) {
            LOG.log(Level.INFO, "The control group " + directory + " can't be removed.", e);
        }
    }
}
