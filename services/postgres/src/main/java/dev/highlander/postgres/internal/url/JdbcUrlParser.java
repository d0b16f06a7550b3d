package dev.highlander.postgres.internal.url;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Properties;
import org.postgresql.Driver;
import org.postgresql.PGProperty;

/** Reads a JDBC URL by the driver's own parser, which also reads the service file. */
final class JdbcUrlParser {
    static final String SCHEME = "jdbc:postgresql:";

    /** Stands for a setting that neither the URL nor the service file has. */
    private static final String ABSENT = "\0";

    private JdbcUrlParser() {}

    /**
     * Finds the database.
     *
     * @param url begins with {@link #SCHEME}, in any case
     * @param beside properties that the application gives the driver beside the URL; the URL outranks them
     */
    static ParsedUrl read(String url, Properties beside) {
        Properties absent = new Properties();
        for (PGProperty each : List.of(PGProperty.USER, PGProperty.PASSWORD, PGProperty.PG_DBNAME)) {
            each.set(absent, ABSENT);
        }
        Properties info = new Properties(absent);
        info.putAll(beside);
        Properties read = Driver.parseURL(wellFormed(url.substring(SCHEME.length()), info), info);
        if (read == null) {
            throw new IllegalArgumentException(
                    url.contains("service=")
                            ? "The Postgres driver does not find the service that the database URL names. Name the file"
                                    + " that has it in PGSERVICEFILE."
                            : "The Postgres driver can't read the database URL. Give a port from 1 to 65535 for each"
                                    + " host, and write a % as %25.");
        }
        read.values().removeIf(ABSENT::equals);
        String mode = PGProperty.SSL_MODE.getOrNull(read);
        if (mode != null) {
            UrlChecks.refuseUnknownMode(LibpqSettings.URL, mode.toLowerCase(Locale.ROOT));
        }
        String jdbcUrl = ParsedUrl.jdbcUrl(addresses(read), read.getProperty(PGProperty.PG_DBNAME.getName(), ""));
        for (PGProperty each :
                List.of(PGProperty.PG_HOST, PGProperty.PG_PORT, PGProperty.PG_DBNAME, PGProperty.SERVICE)) {
            read.remove(each.getName());
        }
        return new ParsedUrl(
                jdbcUrl, read, read.containsKey(PGProperty.PASSWORD.getName()), null, List.of(), List.of());
    }

    private static List<String> addresses(Properties read) {
        String[] hosts = read.getProperty(PGProperty.PG_HOST.getName()).split(",", -1);
        String[] ports = read.getProperty(PGProperty.PG_PORT.getName()).split(",", -1);
        List<String> addresses = new ArrayList<>();
        for (int i = 0; i < hosts.length; i++) {
            String host = hosts[i].isEmpty() ? "localhost" : hosts[i].replaceFirst("^\\[(.*)]$", "$1");
            UrlChecks.refuseNoHost(LibpqSettings.URL, host);
            addresses.add((host.indexOf(':') < 0 ? host : "[" + host + "]") + ":" + ports[i]);
        }
        return addresses;
    }

    /**
     * Accepts two forms that the driver refuses and that can only mean one thing: a URL that ends with the host, and a
     * user before the host. Other malformed URLs are refused here, because the driver would log the URL with its password.
     */
    private static String wellFormed(String rest, Properties logIn) {
        int query = rest.indexOf('?');
        String server = query < 0 ? rest : rest.substring(0, query);
        String parameters = query < 0 ? "" : rest.substring(query);
        if (!server.startsWith("//")) {
            return SCHEME + (server.startsWith("/") ? "//" : "") + server + parameters;
        }
        int slash = server.indexOf('/', 2);
        String authority = slash < 0 ? server.substring(2) : server.substring(2, slash);
        String path = slash < 0 ? "/" : server.substring(slash);
        if (path.indexOf('/', 1) >= 0 || path.indexOf('@') >= 0) {
            throw new IllegalArgumentException(
                    "The database URL has an @ or a second / after the host. " + LibpqParser.PERCENT_ENCODING_ADVICE);
        }
        int at = authority.lastIndexOf('@');
        if (at >= 0) {
            LibpqParser.ofUrl("//" + authority.substring(0, at + 1)).forEach(logIn::putIfAbsent);
        }
        String hosts = authority.substring(at + 1);
        for (String one : hosts.split(",", -1)) {
            int end = LibpqParser.endOfHost(one);
            if (end < one.length()) {
                UrlChecks.port(LibpqSettings.URL, one.substring(end + 1));
            }
        }
        return SCHEME + "//" + hosts + path + parameters;
    }
}
