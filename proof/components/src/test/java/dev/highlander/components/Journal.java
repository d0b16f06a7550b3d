package dev.highlander.components;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The file in which the nodes of one test note the begin and the end of each piece of work, and the states of their singleton. */
public record Journal(Path file) {
    /** A change of state has that state as its {@code event}. The lines of the file are in the order of their events. */
    public record Line(int number, String node, String event, String work) {}

    public void add(String node, String event, String work) {
        // A channel would close if the handler was interrupted.
        try (OutputStream out = new FileOutputStream(file.toFile(), true)) {
            out.write((node + " " + event + " " + work + "\n").getBytes(US_ASCII));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public List<Line> lines() throws IOException {
        String text = Files.readString(file);
        List<Line> lines = new ArrayList<>();
        text.substring(0, text.lastIndexOf('\n') + 1).lines().forEach(line -> {
            String[] words = line.split(" ", 3);
            lines.add(new Line(lines.size() + 1, words[0], words[1], words[2]));
        });
        return lines;
    }

    /** The begins of work while another node had work in progress. */
    List<Line> overlaps() throws IOException {
        List<String> working = new ArrayList<>();
        List<Line> found = new ArrayList<>();
        for (Line line : lines()) {
            if (line.event.equals("begin")) {
                if (!working.stream().allMatch(line.node::equals)) {
                    found.add(line);
                }
                working.add(line.node);
            } else if (line.event.equals("end")) {
                working.remove(line.node);
            }
        }
        return found;
    }
}
