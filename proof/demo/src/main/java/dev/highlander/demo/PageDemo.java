package dev.highlander.demo;

import dev.highlander.demo.Paper.Ink;
import dev.highlander.embedded.PostgresServerException;
import dev.highlander.lock.Lease;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;

/** Runs three agents and their page, until the user interrupts it. */
final class PageDemo {
    private static final List<String> NODES = List.of("web-1", "web-2", "web-3");
    private static final List<String> RUN_AT_ONCE = List.of("backup", "invoices");
    private static final int KEYS = 6;

    /** With a shorter lease, the takeover after a freeze is over before the page has timed out on the node. */
    private static final Duration LEASE = Duration.ofSeconds(8);

    private static final String NOTICE =
            "The lease here is %d s instead of the default %d s, so takeovers are faster. The job invoices fails once on purpose: run it again to fix it."
                    .formatted(LEASE.toSeconds(), Lease.DEFAULT.length().toSeconds());

    /** The job invoices fails until somebody has tried again, so that there is a failure to look at and to fix. */
    private static final String JOBS = """
            mail-relay:
              shell: 'while sleep 2; do echo "$(date +%T) sent 3 mails from $HIGHLANDER_NODE"; done'
              restart: always
              preferred-nodes: [web-1]
            outbox-poller:
              shell: 'while sleep 2; do echo "$(date +%T) the outbox is empty"; done'
              restart: always
              preferred-nodes: [web-2]
            search-indexer:
              shell: 'while sleep 2; do echo "$(date +%T) indexed 12 documents"; done'
              restart: always
              preferred-nodes: [web-3]
            backup:
              shell: 'for table in orders customers invoices; do echo "dumping $table"; sleep 2; done; echo done'
              schedule: "* * * * *"
              catch-up: 1m
              outlast: 30s
            invoices:
              shell: |
                echo "42 invoices are due"; sleep 2
                [ -e tried ] || { touch tried; echo "This failure is part of the demo. Run the job again." >&2; exit 3; }
                echo "42 invoices were sent"
              schedule: "0 6 * * *"
            nightly-report:
              shell: 'sleep 3; echo "the report has 17 pages"'
              schedule: "30 2 * * *"
            """;

    private PageDemo() {}

    /** Returns only if the demo can't start. All that it has started ends with this JVM. */
    static int run(Paper paper) {
        Belongings belongings = new Belongings();
        Runtime.getRuntime().addShutdownHook(new Thread(belongings::close, "demo-interrupted"));
        try {
            List<String> launcher = List.of(System.getProperty("highlander.launcher", "highlander"));
            Stage stage = belongings.keep(new Stage(launcher, NODES, LEASE));
            paper.line(Ink.PLAIN, "Starting Postgres, three agents and the page");
            stage.open(JOBS);
            FaultPanel panel = belongings.keep(
                    new FaultPanel(stage, NOTICE, Duration.ofSeconds(20), text -> paper.line(Ink.PLAIN, text)));
            paper.text(Ink.PLAIN, "\n" + NOTICE);
            paper.text(Ink.LOUD, "\nOpen " + panel.address() + " in a browser. Ctrl-C ends the demo.\n");
            stage.awaitCalm(KEYS);
            for (String job : RUN_AT_ONCE) {
                stage.request("start", job);
            }
            Thread.currentThread().join();
        } catch (PostgresServerException | IOException | UncheckedIOException | InterruptedException e) {
            paper.text(Ink.BAD, "The demo could not run: " + e.getMessage());
        }
        return Demo.NOT_CARRIED_OUT;
    }
}
