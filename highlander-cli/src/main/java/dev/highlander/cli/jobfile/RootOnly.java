package dev.highlander.cli.jobfile;

import dev.highlander.cli.input.PrintableText;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Objects;
import java.util.Optional;

/**
 * Checks that only root can change a file. It follows the path name by name, as the kernel does, so that it sees each directory and
 * each symbolic link. If the check passes, nobody else can swap the file before it is read.
 */
public final class RootOnly {
    private static final int MAX_LINKS = 40;

    /** The group's bits also show the mask of an access control list. */
    private static final int OTHERS_WRITE = 0b000_010_010;

    private static final int STICKY = 1 << 9;

    private RootOnly() {}

    /** Returns the rest of a sentence whose subject is the file, and a remedy. */
    public static Optional<String> problem(Path file) throws IOException {
        Path absolute = file.toAbsolutePath();
        Path root = Objects.requireNonNull(absolute.getRoot());
        Deque<Path> names = new ArrayDeque<>();
        absolute.forEach(names::add);
        Path reached = root;
        Optional<String> problem = problemOf(root);
        int links = 0;
        while (problem.isEmpty() && !names.isEmpty()) {
            Path next = reached.resolve(names.remove()).normalize(); // reached has no links, so .. is its parent
            problem = problemOf(next);
            if (!Files.isSymbolicLink(next)) {
                reached = next;
            } else if (++links > MAX_LINKS) {
                throw new IOException("its symbolic links form a loop");
            } else {
                Path target = Files.readSymbolicLink(next);
                for (int i = target.getNameCount() - 1; i >= 0; i--) {
                    names.addFirst(target.getName(i));
                }
                reached = target.isAbsolute() ? root : reached;
            }
        }
        return problem.map(
                text -> "could be changed by other users, which is unsafe because the agent runs as root: " + text);
    }

    private static Optional<String> problemOf(Path path) throws IOException {
        String shown = PrintableText.escaped(path.toString());
        if (number(path, "unix:uid") != 0) {
            return Optional.of(shown + " belongs to "
                    + Files.getOwner(path, LinkOption.NOFOLLOW_LINKS).getName()
                    + ". Give it to root, or move the file to a directory such as /etc/highlander.");
        }
        int mode = number(path, "unix:mode");
        // In a sticky directory, only the owner can replace an entry. The next step checks that owner.
        boolean isSafe = (mode & OTHERS_WRITE) == 0
                || Files.isSymbolicLink(path)
                || (Files.isDirectory(path) && ((mode & STICKY) != 0 || isReadOnlyMount(path)));
        return isSafe
                ? Optional.empty()
                : Optional.of(shown + " is writable by its group or by everybody. Use chmod go-w, or move the file to a"
                        + " directory such as /etc/highlander.");
    }

    /**
     * Kubernetes mounts a ConfigMap or a Secret like this, with mode 777. The modes below the mount point still count, because a
     * read-only view, as under systemd's {@code ProtectSystem}, does not stop those who use another view.
     */
    private static boolean isReadOnlyMount(Path directory) throws IOException {
        Path mounts = Path.of("/proc/self/mountinfo");
        return Files.exists(mounts)
                && new String(Files.readAllBytes(mounts), StandardCharsets.UTF_8)
                        .lines()
                        .map(line -> line.split(" ", -1))
                        .filter(words -> words.length > 5
                                && words[4].replace("\\040", " ").equals(directory.toString()))
                        .reduce((_, top) -> top)
                        .filter(words -> words[5].matches("ro(,.*)?"))
                        .isPresent();
    }

    private static int number(Path path, String attribute) throws IOException {
        return (Integer) Files.getAttribute(path, attribute, LinkOption.NOFOLLOW_LINKS);
    }

    static String reason(IOException e) {
        return e instanceof NoSuchFileException
                ? "there is no such file"
                : e instanceof AccessDeniedException ? "this user may not read it" : String.valueOf(e.getMessage());
    }
}
