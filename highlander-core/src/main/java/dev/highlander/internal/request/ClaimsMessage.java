package dev.highlander.internal.request;

import dev.highlander.internal.request.MoveMessage.Share;
import dev.highlander.internal.shared.MessageCodec;
import dev.highlander.lock.Condition.Problem;
import dev.highlander.lock.Key;
import dev.highlander.lock.Messages;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * A node's list of the singletons that stand by or have trouble, in the format of {@link MessageCodec}. A lock service does not know a
 * singleton that is drained or waits for its restart, and most do not know standbys.
 *
 * @param id identifies the sender, because a process may have several
 * @param isWhole false if singletons are left out. All nodes hear the list, so it takes one text at most
 * @param problems the node's warnings about its lock service. A node that can get no key says so in the roll call instead
 */
public record ClaimsMessage(String id, String node, boolean isWhole, List<Claim> claims, List<Problem> problems) {
    /** Asks each node for its list. */
    public static final String QUESTION = "list-claims";

    private static final String ANSWER = "claims";

    /** Follows a list, and says how many of its first claims are grave. It is a message of its own, so that the list keeps its format. */
    private static final String GRAVE = "claims-grave";

    /** Follows a list too, with the positions of the claims whose children have started and are not ready yet. */
    private static final String STARTING = "claims-starting";

    /** Follows a list too, with a code, a finding and a remedy. */
    private static final String PROBLEM = "claims-problem";

    /** Follows a list too, with the codes of its first claims, which are those with a trouble. */
    private static final String CODES = "claims-codes";

    /** Follows a list too, with the position of a claim and the text of its note. A text in the list itself would count as a trouble. */
    private static final String NOTE = "claims-note";

    /**
     * One singleton.
     *
     * @param trouble the text of its {@link Trouble}, or empty
     * @param code the name of that trouble's kind, which a later version may have added. Empty if the node has sent none
     */
    public record Claim(Key key, Share share, String trouble, String code, boolean isGrave, boolean isStarting) {
        public Claim(Key key, Share share, String trouble, boolean isGrave) {
            this(key, share, trouble, "", isGrave, false);
        }

        public boolean hasTrouble() {
            return !trouble.isEmpty() || !code.isEmpty();
        }

        public boolean hasFault() {
            return !trouble.isEmpty() && !isNote();
        }

        /** Whether its text describes a few failures, which may be normal. */
        public boolean isNote() {
            return code.equals(Trouble.Kind.WORK_FAILED.name());
        }
    }

    /** Writes a node's answer. Troubles come first and plain standbys last, because the end may be cut off. */
    public static String write(String id, String node, Stream<Claim> all, List<Problem> problems) {
        List<Claim> listed = all.filter(claim -> claim.share != Share.HAS || claim.isStarting || claim.hasTrouble())
                .sorted(Comparator.comparing((Claim claim) -> !claim.isGrave)
                        .thenComparing(claim -> !claim.hasTrouble())
                        .thenComparing(claim -> claim.share == Share.WAITS))
                .toList();
        long grave = listed.stream().filter(Claim::isGrave).count();
        StringBuilder end = new StringBuilder(grave == 0 ? "" : ";" + MessageCodec.message(GRAVE, grave));
        for (Problem problem : problems) {
            String whole = MessageCodec.message(PROBLEM, problem.code(), problem.what(), problem.remedy());
            String brief = MessageCodec.message(PROBLEM, problem.code(), "It has a problem.", "Read its log.");
            end.append(';').append(end.length() + whole.length() <= Messages.MAX_LENGTH / 2 ? whole : brief);
        }
        int room = Messages.MAX_LENGTH
                - end.length()
                - MessageCodec.message(ANSWER, id, node, "whole").length();
        StringBuilder words = new StringBuilder();
        StringBuilder starting = new StringBuilder();
        StringBuilder codes = new StringBuilder();
        StringBuilder notes = new StringBuilder();
        for (int i = 0; i < listed.size(); i++) {
            Claim claim = listed.get(i);
            String mark = claim.isStarting ? (starting.isEmpty() ? ";" + STARTING : "") + " " + i : "";
            String code = claim.code.isEmpty() ? "" : (codes.isEmpty() ? ";" + CODES : "") + " " + claim.code;
            String text = MessageCodec.fitted(claim.trouble);
            String note = claim.isNote() ? ";" + MessageCodec.message(NOTE, i, text) : "";
            String next =
                    MessageCodec.message("", claim.key, MessageCodec.word(claim.share), claim.isNote() ? "" : text);
            room -= next.length() + mark.length() + code.length() + note.length();
            if (room < 0) {
                return MessageCodec.message(ANSWER, id, node, "part") + words + end + starting + codes + notes;
            }
            words.append(next);
            starting.append(mark);
            codes.append(code);
            notes.append(note);
        }
        return MessageCodec.message(ANSWER, id, node, "whole") + words + end + starting + codes + notes;
    }

    /** Returns the latest list of each sender in {@code texts}. */
    public static List<ClaimsMessage> in(List<String> texts) {
        Map<String, ClaimsMessage> latest = new TreeMap<>();
        for (String text : texts) {
            int grave = MessageCodec.readFirst(text, GRAVE, words -> Integer.valueOf(words[1]))
                    .orElse(0);
            List<Problem> problems =
                    MessageCodec.read(text, PROBLEM, words -> new Problem(words[1], words[2], words[3]));
            List<String> starting = wordsAfter(STARTING, text);
            List<String> codes = wordsAfter(CODES, text);
            Map<String, String> notes = new TreeMap<>();
            MessageCodec.read(text, NOTE, words -> Map.entry(words[1], words[2]))
                    .forEach(note -> notes.put(note.getKey(), note.getValue()));
            MessageCodec.read(text, ANSWER, words -> parse(words, grave, starting, codes, notes, problems))
                    .forEach(list -> latest.put(list.id, list));
        }
        return List.copyOf(latest.values());
    }

    private static List<String> wordsAfter(String name, String text) {
        return MessageCodec.read(text, name, words -> List.of(words)).stream()
                .flatMap(words -> words.stream().skip(1))
                .toList();
    }

    private static ClaimsMessage parse(
            String[] words,
            int grave,
            List<String> starting,
            List<String> codes,
            Map<String, String> notes,
            List<Problem> problems) {
        List<Claim> claims = new ArrayList<>();
        for (int i = 4; i < words.length; i += 3) {
            Share share = MessageCodec.constant(Share.class, words[i + 1]);
            claims.add(new Claim(
                    Key.parse(words[i]),
                    share,
                    notes.getOrDefault(Integer.toString(claims.size()), words[i + 2]),
                    claims.size() < codes.size() ? codes.get(claims.size()) : "",
                    claims.size() < grave,
                    starting.contains(Integer.toString(claims.size()))));
        }
        return new ClaimsMessage(words[1], words[2], words[3].equals("whole"), claims, problems);
    }
}
