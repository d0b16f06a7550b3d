package dev.highlander.cli.place;

import dev.highlander.cli.input.FailedException;
import dev.highlander.cli.input.Settings;
import dev.highlander.internal.settings.UnresolvedVariable;
import java.util.Map;
import java.util.stream.Stream;

/** The variable DATABASE_URL, which names a Postgres if no option names a lock service. */
final class DatabaseVariable {
    static final String NAME = Settings.FALLBACK;

    /** The variable that overrides DATABASE_URL for highlander only. DATABASE_URL itself belongs to the user's service. */
    private static final String OWN = "HIGHLANDER_POSTGRES";

    private DatabaseVariable() {}

    static boolean isSet(Map<String, String> environment) {
        return !environment.getOrDefault(NAME, "").isBlank();
    }

    /**
     * Returns the value of DATABASE_URL.
     *
     * @throws FailedException if the variable is not set, or if a node would use it although another lock service may be meant
     */
    static String read(Map<String, String> environment, Settings settings) {
        String url = environment.getOrDefault(NAME, "");
        String ofSpring = environment.get("HIGHLANDER_URL");
        if (ofSpring != null) {
            String warning = "HIGHLANDER_URL is for Spring Boot, and has no effect here. Set HIGHLANDER_LOCKS too.";
            if (url.isBlank() || ofSpring.isBlank() || ofSpring.strip().equals(url.strip())) {
                settings.warn(warning);
            } else {
                settings.doubtFallback(warning, "HIGHLANDER_URL is only for Spring Boot");
            }
        }
        if (!isSet(environment)) {
            throw FailedException.usage("No lock service is configured. Give --locks URL, set " + NAME
                    + " in the environment, or give --locks file: for this machine alone." + hintAtOthers(environment));
        }
        settings.checkVariables(NAME, NAME, UnresolvedVariable.Kind.URL, url);
        settings.refuseDoubts(NAME::equals);
        return url;
    }

    static FailedException invalid(IllegalArgumentException why) {
        return FailedException.invalid(
                NAME,
                why,
                " Or set " + OWN + ", which is for highlander alone, or HIGHLANDER_LOCKS for another lock service.");
    }

    /**
     * PGHOST and similar variables only complete a URL. They choose no database on their own, because they may be set for other
     * programs.
     */
    private static String hintAtOthers(Map<String, String> environment) {
        return Stream.of("PGHOST", "PGHOSTADDR", "PGSERVICE")
                .filter(environment::containsKey)
                .findFirst()
                .map(name -> " For the database that " + name + " leads to, set " + OWN + "=postgres://.")
                .orElse("");
    }
}
