package dev.highlander.cli.agent;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.Test;

class MailTextTest {
    private static final String MARCH = "M\u00e4rz";

    private static String mail(byte[] output, long leftOut) {
        return new String(
                new Mail("subject", "facts").text(List.of("ops"), new RunOutput.Copy(output, leftOut)), UTF_8);
    }

    /** Decodes the body as a mail program does. */
    static String decoded(String mail) {
        String[] parts = mail.split("\n\n", 2);
        return parts[0].contains("Content-Transfer-Encoding: base64")
                ? parts[0] + "\n\n" + new String(Base64.getMimeDecoder().decode(parts[1]), UTF_8)
                : mail;
    }

    @Test
    void ordinary_output_can_be_read_without_decoding() {
        assertThat(mail((MARCH + "\ta=b").getBytes(UTF_8), 0))
                .contains("charset=UTF-8")
                .endsWith("8bit\n\nfacts\n\n" + MARCH + "\ta=b\n");
    }

    @Test
    void the_mail_says_why_output_in_latin_1_has_lost_its_accents() {
        assertThat(mail(MARCH.getBytes(ISO_8859_1), 0))
                .contains("not UTF-8", "LANG=")
                .endsWith("\nM\uFFFDrz\n");
    }

    @Test
    void a_cut_within_a_character_is_not_blamed_on_the_job() {
        byte[] whole = MARCH.getBytes(UTF_8);

        assertThat(mail(Arrays.copyOfRange(whole, 2, whole.length), 2))
                .doesNotContain("not UTF-8")
                .endsWith("left out.\n\nrz\n");
    }

    @Test
    void long_lines_and_control_characters_are_encoded_and_arrive_whole() {
        for (String output : List.of("a\0b\n", "a\rb\n", "a\n" + "\uD83D\uDE00".repeat(250) + "\n")) {
            String mail = mail(output.getBytes(UTF_8), 0);

            assertThat(mail.split("\n", -1)).allMatch(line -> line.matches("[ -~]{0,76}"));
            assertThat(decoded(mail)).endsWith("\n\nfacts\n\n" + output);
        }
    }
}
