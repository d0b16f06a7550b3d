package dev.highlander.jdbc.internal.connection;

import dev.highlander.internal.shared.PgQueryMode;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Remembers for each URL whether it leads to Pgpool-II, because Postgres itself logs each such question as an error. */
public final class PgpoolAnswers {
    private static final Map<String, Boolean> ANSWERS = new ConcurrentHashMap<>();

    /** Calls {@link SessionAsker#isBehindPgpool}, at a moment at which its failure does no harm. */
    public interface Question {
        boolean ask() throws SQLException;
    }

    private PgpoolAnswers() {}

    /** Also true if the driver can't ask, because that is the safe assumption. */
    public static boolean isInFrontOf(Connection driver, Question question) throws SQLException {
        if (!PgQueryMode.canSendSimply(driver)) {
            return true;
        }
        String url = PublicUrl.of(String.valueOf(driver.getMetaData().getURL()));
        Boolean answer = ANSWERS.get(url);
        if (answer == null) {
            answer = question.ask();
            ANSWERS.put(url, answer);
        }
        return answer;
    }
}
