package dev.highlander.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.spi.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class PackagesTest {
    private static final List<String> ORDER = List.of(
            ".shell", ".input", ".log", ".report", ".place", ".run", ".page", ".guard", ".jobfile", ".agent", "");

    private static final Pattern USE =
            Pattern.compile("dev\\.highlander\\.cli([.\\w]*) +-> dev\\.highlander\\.cli([.\\w]*) ");

    @Test
    void each_package_uses_only_those_before_it() throws Exception {
        Path classes = Path.of(
                Main.class.getProtectionDomain().getCodeSource().getLocation().toURI());
        StringWriter told = new StringWriter();
        int status = ToolProvider.findFirst("jdeps")
                .orElseThrow()
                .run(new PrintWriter(told), new PrintWriter(told), "-verbose:package", classes.toString());
        assertThat(status).as("%s", told).isZero();

        List<MatchResult> uses = USE.matcher(told.toString()).results().toList();

        assertThat(uses).extracting(use -> use.group(1)).contains("", ".guard", ".run");
        assertThat(uses)
                .allSatisfy(use -> assertThat(ORDER.indexOf(use.group(2)))
                        .as(use.group())
                        .isNotNegative()
                        .isLessThan(ORDER.indexOf(use.group(1))));
    }
}
