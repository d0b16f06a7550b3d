package dev.highlander.cli.guard;

import dev.highlander.embedded.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Assumptions;

/** Puts a guard into a world of its own: what it is started by is a script here, which goes on with its arguments. */
final class StartedBy {
    private StartedBy() {}

    /** The environment that a guard is to be started with, so that {@code script} runs first. */
    static Map<String, String> script(Path directory, String script) throws IOException {
        Programs.missing("setsid").ifPresent(Assumptions::abort);
        Path setsid = directory.resolve("setsid");
        String path = System.getenv("PATH");
        Files.writeString(setsid, "#!/bin/sh\nPATH='" + path + "'\n" + script + "\nexec setsid \"$@\"\n");
        Files.setPosixFilePermissions(setsid, PosixFilePermissions.fromString("rwxr-xr-x"));
        Map<String, String> environment = new HashMap<>(System.getenv());
        environment.put("PATH", directory + ":" + path);
        return environment;
    }
}
