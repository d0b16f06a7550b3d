package dev.highlander.cli.guard;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/**
 * Control groups (version 2) below the group of this process. They need root, or a group that a service manager has
 * delegated. A process stays in its group when it changes its environment, parent, session or user. Since Linux 5.14 the
 * kernel kills a whole group at once.
 */
record ControlGroups(Path home) implements Enclosures {
    private static final String PREFIX = "highlander-";
    private static final Path OWN = Path.of("/proc/self");

    /**
     * Creates, enters, leaves and removes a trial group.
     *
     * @throws IOException if control groups are unavailable
     */
    static ControlGroups open() throws IOException {
        ControlGroups groups = new ControlGroups(own());
        ControlGroup trial = groups.make("trial-" + UUID.randomUUID());
        try {
            trial.enter();
            trial.leave();
        } catch (IOException e) {
            throw new IOException("no process may be moved to a group in " + groups.home + " (" + e.getMessage() + ")");
        } finally {
            trial.close();
        }
        return groups;
    }

    /** The group of this process, as a directory. */
    private static Path own() throws IOException {
        Path group = Path.of(lines("cgroup").stream()
                .filter(line -> line.startsWith("0::"))
                .findFirst()
                .orElseThrow(() -> new IOException("this system has no cgroup v2"))
                .substring(3));
        for (String mount : lines("mountinfo")) {
            List<String> fields = List.of(mount.split(" ", -1));
            int dash = fields.indexOf("-");
            if (dash > 4 && fields.get(dash + 1).equals("cgroup2")) {
                // The kernel writes blanks and backslashes of a path in octal.
                Path root = Path.of(fields.get(3).translateEscapes());
                Path here = Path.of(fields.get(4).translateEscapes());
                if (group.startsWith(root)
                        && Files.exists(here.resolve(root.relativize(group)).resolve("cgroup.procs"))) {
                    return here.resolve(root.relativize(group));
                }
            }
        }
        throw new IOException("the control group of this process, " + group + ", is not mounted");
    }

    private static List<String> lines(String file) throws IOException {
        return Files.readAllLines(OWN.resolve(file), StandardCharsets.UTF_8);
    }

    private ControlGroup make(String name) throws IOException {
        ControlGroup group = new ControlGroup(home, home.resolve(PREFIX + name));
        try {
            Files.createDirectory(group.directory());
        } catch (IOException _) {
            throw new IOException("this user may not make a control group in " + home);
        }
        if (!Files.isWritable(group.directory().resolve("cgroup.kill"))) {
            group.close();
            throw new IOException("this kernel can't kill a control group at once; Linux 5.14 can");
        }
        return group;
    }

    @Override
    public ControlGroup enclose(String cookie) throws IOException {
        return make(cookie);
    }

    @Override
    public List<ControlGroup> left(String scope) throws IOException {
        List<ControlGroup> left = new ArrayList<>();
        try (DirectoryStream<Path> groups = Files.newDirectoryStream(home, PREFIX + scope + "*")) {
            groups.forEach(directory -> left.add(new ControlGroup(home, directory)));
        } catch (DirectoryIteratorException e) {
            throw e.getCause();
        }
        return left;
    }

    @Override
    public String toString() {
        return "cgroup: each command has its own control group in " + home;
    }
}
