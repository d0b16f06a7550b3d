package dev.highlander.guide;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.Highlander;
import dev.highlander.Singleton;
import dev.highlander.Term;
import dev.highlander.job.JobStatus;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The programs of docs/jobs.md are classes of this package. */
class JobsGuideTest {
    @Test
    void the_programs_of_the_page_are_compiled() throws Exception {
        for (String name : List.of("NightlyReport", "Billing")) {
            String program = Files.readString(Path.of("src/test/java/dev/highlander/guide/" + name + ".java"))
                    .replace("package dev.highlander.guide;\n\n", "");

            assertThat(Files.readString(Path.of("../docs/jobs.md"))).contains("```java\n" + program + "```");
        }
    }

    @Test
    void jobs_share_a_key_and_a_run_knows_its_term(@TempDir Path directory) throws Exception {
        CompletableFuture<Optional<Term>> current = new CompletableFuture<>();
        try (Highlander highlander = Highlander.connect(directory.toUri().toString())) {
            Singleton billing = Billing.start(highlander, run -> {}, run -> current.complete(Term.current()));

            assertThat(current.get(60, TimeUnit.SECONDS)).isPresent().isEqualTo(billing.term());
            assertThat(billing.jobs()).extracting(JobStatus::name).containsExactly("invoices", "prices");
        }
    }
}
