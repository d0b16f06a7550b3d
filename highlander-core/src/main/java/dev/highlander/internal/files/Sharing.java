package dev.highlander.internal.files;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;

/**
 * Opens a new file or folder to the users of its directory, whatever the umask. It gets the directory's owner, group and
 * permissions, as far as this user may set them.
 *
 * <p>Never pass a lock file that is in use. The JDK opens and closes the file, which releases this process's lock.
 */
final class Sharing {
    /** The places of the owner's, the group's and the others' permissions in {@code rwxrwxrwx}. */
    private static final int OWNER = 0;

    private static final int GROUP = 3;
    private static final int OTHERS = 6;

    private interface Change {
        void make() throws IOException;
    }

    private Sharing() {}

    static void withReaders(Path path) throws IOException {
        share(path, 'r');
    }

    /** Adds nothing for users who may only read the directory, because a reader of a lock file can block its key. */
    static void withWriters(Path path) throws IOException {
        share(path, 'w');
    }

    private static void share(Path path, char right) throws IOException {
        PosixFileAttributeView view =
                Files.getFileAttributeView(path, PosixFileAttributeView.class, LinkOption.NOFOLLOW_LINKS);
        if (view == null) {
            return; // Windows
        }
        PosixFileAttributes directory = Files.readAttributes(path.resolveSibling("."), PosixFileAttributes.class);
        attempt(() -> view.setOwner(directory.owner()));
        attempt(() -> view.setGroup(directory.group()));
        PosixFileAttributes present = view.readAttributes();
        String wanted = PosixFilePermissions.toString(directory.permissions());
        StringBuilder mode = new StringBuilder(PosixFilePermissions.toString(present.permissions()));
        for (int users : new int[] {OWNER, GROUP, OTHERS}) {
            boolean isOtherGroup = users == GROUP && !present.group().equals(directory.group());
            int from = isOtherGroup ? OTHERS : users;
            String rights = wanted.substring(from, from + (present.isDirectory() ? 3 : 2));
            for (int i = 0; i < rights.length() && rights.indexOf(right) >= 0; i++) {
                if (rights.charAt(i) != '-') {
                    mode.setCharAt(users + i, rights.charAt(i));
                }
            }
        }
        attempt(() -> view.setPermissions(PosixFilePermissions.fromString(mode.toString())));
    }

    private static void attempt(Change change) {
        try {
            change.make();
        } catch (IOException _) {
            // Only root may make all changes. A user who is left out reports that as a problem.
        }
    }
}
