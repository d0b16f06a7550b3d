package dev.highlander.drills;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.DataInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Splits one unencrypted connection into messages, and names them so that another run has the same names. */
interface WireFormat {
    /**
     * One message of the database's protocol.
     *
     * @param name empty for a message that only prepares the next one, and for a part of a reply
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Message(byte[] bytes, String name) {}

    Message fromNode(DataInputStream in) throws IOException;

    Message fromServer(DataInputStream in) throws IOException;

    /**
     * Each word counts once, so a statement has the same name for any number of keys. Words with a digit or a hyphen are left
     * out, because ids, numbers and encoded bytes differ from run to run. So are all but the first with a capital.
     */
    private static String words(String text) {
        Set<String> words = new LinkedHashSet<>();
        int start = 0;
        boolean isPlain = true;
        for (int i = 0; i <= text.length(); i++) {
            char c = i < text.length() ? text.charAt(i) : ' ';
            if ((c >= '0' && c <= '9') || c == '-' || (c >= 'A' && c <= 'Z' && !words.isEmpty())) {
                isPlain = false;
            } else if (c != '_' && (c > 'z' || !Character.isLetter(c))) {
                if (isPlain && i - start > 1) {
                    words.add(text.substring(start, i));
                }
                start = i + 1;
                isPlain = true;
            }
        }
        return String.join(" ", words);
    }

    private static byte[] withRest(byte[] head, int rest, DataInputStream in) throws IOException {
        byte[] all = Arrays.copyOf(head, head.length + rest);
        in.readFully(all, head.length, rest);
        return all;
    }

    private static byte[] read(int length, DataInputStream in) throws IOException {
        return withRest(new byte[0], length, in);
    }

    /** Names each statement, the Sync that ends a request and commits it, and each notification. */
    final class Postgres implements WireFormat {
        private final Map<String, String> prepared = new HashMap<>();
        private boolean greeted;
        private String bound = "";

        @Override
        public Message fromNode(DataInputStream in) throws IOException {
            if (!greeted) {
                greeted = true;
                byte[] head = read(4, in); // only the first message has no type
                return new Message(withRest(head, ByteBuffer.wrap(head).getInt() - 4, in), "");
            }
            byte[] bytes = typed(in);
            ByteBuffer body = ByteBuffer.wrap(bytes).position(5);
            switch (bytes[0]) {
                case 'P' -> prepared.put(text(body), words(text(body)));
                case 'B' -> bound = bind(body);
                default -> {}
            }
            return new Message(
                    bytes,
                    switch (bytes[0]) {
                        case 'Q' -> words(text(body));
                        case 'E' -> bound;
                        case 'S' -> "Sync of " + bound;
                        default -> "";
                    });
        }

        @Override
        public Message fromServer(DataInputStream in) throws IOException {
            byte[] bytes = typed(in);
            return new Message(
                    bytes,
                    bytes[0] == 'A' ? "notification " + words(new String(bytes, 9, bytes.length - 9, ISO_8859_1)) : "");
        }

        /** The parameters tell the texts between nodes apart, which all have the same SQL. */
        private String bind(ByteBuffer body) {
            String unusedPortal = text(body);
            StringBuilder all = new StringBuilder(prepared.getOrDefault(text(body), ""));
            short[] formats = new short[body.getShort()];
            for (int i = 0; i < formats.length; i++) {
                formats[i] = body.getShort();
            }
            int parameters = body.getShort();
            for (int i = 0; i < parameters; i++) {
                byte[] value = new byte[Math.max(0, body.getInt())];
                body.get(value);
                if (formats.length == 0 || formats[i % formats.length] == 0) {
                    all.append(' ').append(new String(value, ISO_8859_1));
                }
            }
            return words(all.toString());
        }

        private static byte[] typed(DataInputStream in) throws IOException {
            byte[] head = read(5, in);
            return withRest(head, ByteBuffer.wrap(head).getInt(1) - 4, in);
        }

        private static String text(ByteBuffer body) {
            StringBuilder text = new StringBuilder();
            for (byte next = body.get(); next != 0; next = body.get()) {
                text.append((char) next);
            }
            return text.toString();
        }
    }

    /** Names each command. The server says nothing unless it is asked. */
    final class MariaDb implements WireFormat {
        private static final int QUERY = 0x03;
        private static final int PREPARE = 0x16;
        private static final int EXECUTE = 0x17;
        private static final int EXECUTE_BATCH = 0xfa;
        /** The id by which a node executes a statement before it has the reply to its preparation. */
        private static final int LATEST = -1;

        private final Map<Integer, String> prepared = new ConcurrentHashMap<>();
        private volatile boolean awaitsId;

        @Override
        public Message fromNode(DataInputStream in) throws IOException {
            byte[] bytes = packet(in);
            boolean isCommand = bytes[3] == 0;
            if (!isCommand) {
                return new Message(bytes, "");
            }
            String text = words(new String(bytes, 5, bytes.length - 5, ISO_8859_1));
            int command = Byte.toUnsignedInt(bytes[4]);
            if (command == PREPARE) {
                prepared.put(LATEST, text);
                awaitsId = true;
            }
            return new Message(
                    bytes,
                    switch (command) {
                        case QUERY -> text;
                        case PREPARE -> "prepare " + text;
                        case EXECUTE, EXECUTE_BATCH -> "execute " + prepared.get(number(bytes, 5));
                        default -> "command " + command;
                    });
        }

        @Override
        public Message fromServer(DataInputStream in) throws IOException {
            byte[] bytes = packet(in);
            if (awaitsId && bytes.length == 16 && bytes[4] == 0) {
                awaitsId = false;
                prepared.put(number(bytes, 5), prepared.get(LATEST));
            }
            return new Message(bytes, "");
        }

        private static byte[] packet(DataInputStream in) throws IOException {
            byte[] head = read(4, in);
            return withRest(head, number(head, 0) & 0xffffff, in);
        }

        private static int number(byte[] bytes, int at) {
            return ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN).getInt(at);
        }
    }
}
