package dev.highlander.bench;

import dev.highlander.drills.fault.Fault;
import dev.highlander.drills.judge.Takeover;
import dev.highlander.drills.judge.Verdict;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalLong;

/** Two columns of the {@link Table} as a picture: bars on a scale on which each line is ten times the one before. */
final class Plot {
    private static final int LEFT = 210;
    private static final int DECADE = 110;
    private static final int DECADES = 5;
    private static final int ROW = 46;
    private static final int TOP = 56;
    private static final String[] TICKS = {"1 ms", "10 ms", "100 ms", "1 s", "10 s", "100 s"};

    private final StringBuilder svg = new StringBuilder();

    private Plot() {}

    static String of(Map<Rival, Verdict> verdicts) {
        Plot plot = new Plot();
        int height = TOP + verdicts.size() * ROW + 16;
        plot.frame(height);
        int top = TOP;
        for (Map.Entry<Rival, Verdict> each : verdicts.entrySet()) {
            String title = each.getKey().title.replaceAll("[*`]", "");
            plot.text(LEFT - 8, top + 20, "end", title);
            plot.bar(top + 4, "#3b6fb6", Table.median(each.getValue(), Fault.SIGTERM, Takeover::idle));
            plot.bar(top + 20, "#d9822b", Table.median(each.getValue(), Fault.SIGKILL, Takeover::took));
            top += ROW;
        }
        return plot.svg.append("</svg>\n").toString();
    }

    private void frame(int height) {
        int width = LEFT + DECADES * DECADE + 70;
        svg.append(String.format(
                Locale.ROOT,
                "<svg xmlns=\"http://www.w3.org/2000/svg\" width=\"%d\" height=\"%d\" font-family=\"sans-serif\""
                        + " font-size=\"12\">%n<rect width=\"100%%\" height=\"100%%\" fill=\"white\"/>%n",
                width,
                height));
        rectangle(LEFT, 8, 10, "#3b6fb6");
        text(LEFT + 16, 18, "start", "stopped: nobody runs for");
        rectangle(LEFT + 190, 8, 10, "#d9822b");
        text(LEFT + 206, 18, "start", "killed: the next one runs after");
        for (int i = 0; i <= DECADES; i++) {
            int x = LEFT + i * DECADE;
            svg.append(String.format(
                    Locale.ROOT,
                    "<line x1=\"%d\" y1=\"%d\" x2=\"%d\" y2=\"%d\" stroke=\"#ccc\"/>%n",
                    x,
                    TOP - 8,
                    x,
                    height - 12));
            text(x, TOP - 14, "middle", TICKS[i]);
        }
    }

    private void bar(int top, String colour, OptionalLong nanos) {
        if (nanos.isPresent()) {
            double decades = Math.log10(Math.max(1.1, nanos.getAsLong() / 1e6));
            int length = (int) (Math.min(DECADES, decades) * DECADE);
            rectangle(LEFT, top, length, colour);
            text(LEFT + length + 6, top + 11, "start", Table.time(nanos.getAsLong()));
        }
    }

    private void rectangle(int x, int y, int width, String colour) {
        svg.append(String.format(
                Locale.ROOT,
                "<rect x=\"%d\" y=\"%d\" width=\"%d\" height=\"13\" fill=\"%s\"/>%n",
                x,
                y,
                width,
                colour));
    }

    private void text(int x, int y, String anchor, String text) {
        svg.append(String.format(
                Locale.ROOT, "<text x=\"%d\" y=\"%d\" text-anchor=\"%s\">%s</text>%n", x, y, anchor, text));
    }
}
