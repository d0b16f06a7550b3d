package dev.highlander.cli.jobfile;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.cli.NeedsUnix;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.ZoneId;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@NeedsUnix
class CronSurroundingsTest {
    @TempDir
    private Path root;

    private Path write(String path, String text) throws IOException {
        Files.createDirectories(root.resolve(path).getParent());
        return Files.writeString(root.resolve(path), text);
    }

    private CronSurroundings read(Map<String, String> environment) {
        return CronSurroundings.read(root, environment, "app", user -> false);
    }

    private String zone(Map<String, String> environment) {
        return read(environment).zone().map(ZoneId::getId).orElse("none");
    }

    @ParameterizedTest
    @CsvSource({
        "Asia/Tokyo, Asia/Tokyo",
        ":posix/Asia/Tokyo, Asia/Tokyo",
        ":/etc/localtime, Europe/Berlin",
        "/usr/share/zoneinfo/Europe/Berlin, Europe/Berlin",
        "'', UTC",
        "UTC+3, none",
        "'CET-1CEST,M3.5.0,M10.5.0/3', none",
    })
    void tz_wins_over_the_machines_file(String tz, String zone) throws IOException {
        write("etc/timezone", "Etc/UTC");
        Files.createSymbolicLink(root.resolve("etc/localtime"), write("usr/share/zoneinfo/Europe/Berlin", "rules"));

        assertThat(zone(Map.of())).isEqualTo("Europe/Berlin");
        assertThat(zone(Map.of("TZ", tz))).isEqualTo(zone);
    }

    @Test
    void a_copied_zone_is_known_by_its_rules() throws IOException {
        write("etc/timezone", "Asia/Tokyo");
        assertThat(zone(Map.of())).isEqualTo("UTC");

        write("etc/localtime", "british");
        write("usr/share/zoneinfo/Asia/Tokyo", "eastern");
        assertThat(zone(Map.of())).isEqualTo("none");

        write("usr/share/zoneinfo/Cuba", "british");
        write("usr/share/zoneinfo/Europe/London", "british");
        assertThat(zone(Map.of())).isEqualTo("Europe/London");
    }

    @Test
    void a_copied_zone_is_not_named_after_an_alias() throws IOException {
        write("etc/localtime", "german");
        Path berlin = write("usr/share/zoneinfo/Europe/Berlin", "german");
        Files.createSymbolicLink(berlin.resolveSibling("Amsterdam"), berlin);
        assertThat(zone(Map.of())).isEqualTo("Europe/Berlin");

        write("usr/share/zoneinfo/Arctic/Longyearbyen", "german");
        write("usr/share/zoneinfo/zone1970.tab", "DE,SJ\t+5230+01322\tEurope/Berlin\tmost of Germany\n");
        assertThat(zone(Map.of())).isEqualTo("Europe/Berlin");
    }

    /** {@code docker run -v /etc/localtime:/etc/localtime} puts the host's rules in the place of the link's target. */
    @Test
    void a_zone_that_is_mounted_over_utc_is_known_by_its_rules() throws IOException {
        write("etc/timezone", "Etc/UTC");
        Files.createSymbolicLink(root.resolve("etc/localtime"), write("usr/share/zoneinfo/Etc/UTC", "TZif2\nUTC0\n"));
        assertThat(zone(Map.of())).isEqualTo("Etc/UTC");

        String berlin = "TZif2\nCET-1CEST,M3.5.0,M10.5.0/3\n";
        write("usr/share/zoneinfo/Etc/UTC", berlin);
        assertThat(zone(Map.of())).isEqualTo("none");

        write("usr/share/zoneinfo/Europe/Berlin", berlin);
        assertThat(zone(Map.of())).isEqualTo("Europe/Berlin");
    }

    @Test
    void the_locale_comes_from_the_files_and_never_from_the_shell() throws IOException {
        Map<String, String> shell = Map.of("LANG", "fr_FR.UTF-8", "LC_TIME", "nl_NL");
        assertThat(read(shell).locale()).isEqualTo(Map.of("LANG", "C"));

        write("etc/environment", "LANG=en_US\nexport LC_PAPER='de_CH' # A4\nnonsense\nhttp_proxy=x\n");
        write("etc/default/locale", "#LC_ALL=C\r\nLANG=\"de_DE.UTF-8\"\r\n");

        assertThat(read(shell).locale()).isEqualTo(Map.of("LANG", "de_DE.UTF-8", "LC_PAPER", "de_CH"));
        assertThat(read(shell).otherVariables()).containsExactly("http_proxy");
    }

    @Test
    void only_a_line_that_is_no_comment_is_a_limit() throws IOException {
        write("etc/security/limits.conf", "# * soft core 0\n\n");
        assertThat(read(Map.of()).hasLimits()).isFalse();

        write("etc/security/limits.d/app.conf", "app soft nofile 9000\n");
        assertThat(read(Map.of()).hasLimits()).isTrue();
    }
}
