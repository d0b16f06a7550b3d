package dev.highlander.dist;

import dev.highlander.drills.LockPlace;
import java.nio.file.Path;
import java.util.List;

/** The lock files of all nodes of a drill. */
record LockFiles(Path directory) implements LockPlace {
    @Override
    public List<String> options(int node) {
        return List.of("--local", "--directory", directory.toString());
    }

    @Override
    public boolean waitsForFrozen() {
        return true;
    }

    @Override
    public void close() {}
}
