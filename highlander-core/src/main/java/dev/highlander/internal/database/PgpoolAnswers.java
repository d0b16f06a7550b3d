package dev.highlander.internal.database;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Remembers for each URL whether it leads to Pgpool-II, because Postgres itself logs each such question as an error. */
public final class PgpoolAnswers {
    private static final Map<String, Boolean> ANSWERS = new ConcurrentHashMap<>();

    /** Calls {@link SessionQuestion.Asker#isBehindPgpool}, at a moment at which its failure does no harm. */
    public interface Question<E extends Exception> {
        boolean ask() throws E;
    }

    private PgpoolAnswers() {}

    /** Also true if the {@code driver} can't ask, because that is the safe assumption. The parameters of {@code url} do not count. */
    public static <E extends Exception> boolean isInFrontOf(Object driver, String url, Question<E> question) throws E {
        if (!PgQueryMode.canSendSimply(driver)) {
            return true;
        }
        String address = url.split("\\?", 2)[0];
        Boolean answer = ANSWERS.get(address);
        if (answer == null) {
            answer = question.ask();
            ANSWERS.put(address, answer);
        }
        return answer;
    }
}
