package dev.highlander.cli;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** Gives each test a private directory for lock files, and kills the test's processes when it ends. */
public abstract class Commands {
    @TempDir
    protected Path directory;

    private final List<Wrapper> started = new ArrayList<>();

    @BeforeEach
    final void makeDirectoryPrivate() throws IOException {
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwx------"));
    }

    protected final Wrapper killLater(Wrapper wrapper) {
        started.add(wrapper);
        return wrapper;
    }

    @AfterEach
    protected final void killAll() {
        started.forEach(Wrapper::close);
    }
}
