package dev.highlander.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.internal.lifeline.Announcement;
import dev.highlander.internal.lifeline.LifelineProof;
import dev.highlander.internal.lifeline.ListenAddress;
import dev.highlander.internal.lifeline.ProcessInstanceId;
import dev.highlander.lock.Key;
import dev.highlander.lock.Namespace;
import dev.highlander.postgres.internal.protocol.LockId;
import dev.highlander.postgres.internal.protocol.Message;
import dev.highlander.postgres.internal.protocol.Presence;
import dev.highlander.postgres.internal.schema.LedgerTable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/**
 * Nodes of different versions share a database, so each has to understand the other. The file has the format between nodes, so never change
 * a line or what it means here. A new kind of message gets a new line.
 */
class PromisedNotificationsTest {
    private static final Path FILE = Path.of("src/test/resources/promises/notifications.txt");

    private static final LockId TEXT = LockId.of(Key.of("mail-relay"), Namespace.DEFAULT);
    private static final LockId PAIR = LockId.of(Key.pair(-1, 7), Namespace.DEFAULT);
    private static final ProcessInstanceId RUN = ProcessInstanceId.parse("00112233445566778899aabbccddeeff");
    private static final Announcement BY = new Announcement(RUN, ListenAddress.parse("10.0.0.5:7000"));

    private static Map<String, Object> meanings() {
        Map<String, Object> all = new TreeMap<>();
        all.put("ask", new Message.Ask());
        all.put("back 038e89c2ecadc62d", new Message.Back(TEXT));
        all.put("beat", new Message.Beat());
        all.put("clean 038e89c2ecadc62d 17592186044420", new Message.Clean(TEXT, 17_592_186_044_420L));
        all.put("free ffffffff00000007p", new Message.Free(PAIR));
        all.put(
                "here 7 038e89c2ecadc62d RUNNING 5 1797570000000 mail-relay",
                new Presence(
                        TEXT,
                        Key.of("mail-relay"),
                        Presence.Standing.RUNNING,
                        OptionalLong.of(5),
                        Optional.of(Instant.ofEpochMilli(1_797_570_000_000L))));
        all.put(
                "here 7 ffffffff00000007p HOLDING -1 -1 #-1:7",
                new Presence(PAIR, Key.pair(-1, 7), Presence.Standing.HOLDING, OptionalLong.empty(), Optional.empty()));
        all.put(
                "here 7 ffffffff00000007p WAITING -1 -1 #-1:7",
                new Presence(PAIR, Key.pair(-1, 7), Presence.Standing.WAITING, OptionalLong.empty(), Optional.empty()));
        all.put("mark 7", new Message.Barrier(7));
        all.put("quiet", new Message.Quiet());
        all.put("run 038e89c2ecadc62d 5 10000", new Message.Run(TEXT, 5, 10_000));
        all.put(
                "run 038e89c2ecadc62d 5 10000 00112233445566778899aabbccddeeff 10.0.0.5:7000",
                new Message.Run(TEXT, 5, 10_000, BY, false));
        all.put(
                "run 038e89c2ecadc62d 5 10000 00112233445566778899aabbccddeeff 10.0.0.5:7000 beats",
                new Message.Run(TEXT, 5, 10_000, BY, true));
        all.put("run 038e89c2ecadc62d 5 10000 beats", new Message.Run(TEXT, 5, 10_000, null, true));
        all.put("say who mail-relay;and more", new Message.Say("who mail-relay;and more"));
        all.put("who 7", new Message.Who(7));
        return all;
    }

    @Test
    void each_recorded_message_is_understood() throws IOException {
        Map<String, Object> meanings = meanings();

        assertThat(meanings.keySet()).containsExactlyElementsOf(Files.readAllLines(FILE));
        meanings.forEach(
                (said, meaning) -> assertThat(said.startsWith("here") ? Presence.parse(said, 7) : Message.parse(said))
                        .isEqualTo(meaning));
    }

    @Test
    void each_kind_of_message_is_recorded() {
        assertThat(meanings().values().stream().<Class<?>>map(Object::getClass))
                .as("Add a meaning for each new kind, and its line to %s", FILE)
                .contains(Message.class.getPermittedSubclasses());
    }

    @Test
    void a_namespace_has_the_same_ledger_in_all_versions() {
        assertThat(LedgerTable.nameOf(Namespace.DEFAULT)).isEqualTo("highlander_ledger");
        assertThat(LedgerTable.nameOf(new Namespace("orders"))).isEqualTo("highlander_ledger_orders");
        assertThat(LedgerTable.nameOf(new Namespace("Orders"))).isEqualTo("highlander_ledgers_71234f1f0747ca0f");
    }

    @Test
    void a_process_proves_that_it_lives_in_the_recorded_format() {
        byte[] challenge = LifelineProof.challenge("0123456789abcdef".getBytes(StandardCharsets.US_ASCII));
        InetSocketAddress at = new InetSocketAddress("10.0.0.5", 7000);
        InetSocketAddress from = new InetSocketAddress("10.0.0.9", 40_000);

        assertThat(new String(challenge, StandardCharsets.US_ASCII)).isEqualTo("HLlife1\n0123456789abcdef");
        assertThat(HexFormat.of().formatHex(LifelineProof.answer(RUN, at, from, challenge)))
                .isEqualTo("f79ccc1064a57dc4f91cdc9895aeb7f9a3768401041a1d26fa34cecbfcc85543");
    }
}
