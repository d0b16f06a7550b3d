package dev.highlander.upgrade;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** A {@code highlander} process, and what it and its command write. */
final class Running {
    private final Version version;
    private final String name;
    /** The name in the story, where a restarted node needs one of its own. */
    private final String speaker;

    private final String address;
    private final Story story;
    private final Process process;
    private final Thread reader;

    /** Its output goes into {@code story} under {@code name}; {@code address} is where others find it, if anywhere. */
    Running(Version version, String name, String address, Story story, List<String> arguments) throws IOException {
        this(version, name, address, story, version.command(arguments));
    }

    Running(Version version, String name, String address, Story story, ProcessBuilder program) throws IOException {
        this.version = version;
        this.name = name;
        this.speaker = story.begin(name);
        this.address = address;
        this.story = story;
        process = program.redirectErrorStream(true).start();
        reader = new Thread(this::read, name);
        reader.setDaemon(true);
        reader.start();
    }

    /** To the end of the last process that writes there. */
    private void read() {
        try (BufferedReader lines = process.inputReader(StandardCharsets.UTF_8)) {
            lines.lines().forEach(line -> story.add(speaker, line));
        } catch (IOException | UncheckedIOException e) {
            story.add(speaker, e.toString());
        } finally {
            story.end(speaker);
        }
    }

    Version version() {
        return version;
    }

    String name() {
        return name;
    }

    String address() {
        return address;
    }

    /** The first line in which this regular expression is found. */
    String await(String expression) throws InterruptedException {
        return await(expression, 1);
    }

    /** Like {@link #await(String)}, for the line with this number among those that match. */
    String await(String expression, int number) throws InterruptedException {
        return story.await(speaker, expression, number);
    }

    /** The lines that begin with {@code words} up to now, without these words. */
    List<String> said(String words) {
        return story.said(speaker, words);
    }

    /** Waits until it ends by itself, and returns its exit status. */
    int awaitStatus() throws InterruptedException {
        await(Story.ENDED);
        return process.waitFor();
    }

    /** Asks it to end, and waits until it has. */
    void terminate() throws InterruptedException {
        process.toHandle().destroy();
        await(Story.ENDED);
    }

    /** By SIGKILL, which leaves its command to its guard. */
    void kill() {
        process.toHandle().destroyForcibly();
    }

    /** Kills it, and waits until its command is dead as well. */
    void killAll() throws InterruptedException {
        kill();
        reader.join(TimeUnit.SECONDS.toMillis(60));
    }
}
