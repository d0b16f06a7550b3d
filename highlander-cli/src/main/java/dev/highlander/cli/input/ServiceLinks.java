package dev.highlander.cli.input;

import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The variables that Kubernetes gives each pod for each Service of its namespace, such as {@code HIGHLANDER_PORT=tcp://10.0.0.1:80}. */
final class ServiceLinks {
    private static final String HOST = "_SERVICE_HOST";
    private static final Pattern AFTER_THE_NAME =
            Pattern.compile("_SERVICE_(HOST|PORT(_\\w+)?)|_PORT(_\\d+_(TCP|UDP|SCTP)(_(PROTO|PORT|ADDR))?)?");

    private ServiceLinks() {}

    /** Whether {@code variable} belongs to a Service whose host is among {@code all} variables. */
    static boolean isOne(String variable, Set<String> all) {
        return all.stream()
                .filter(each -> each.endsWith(HOST))
                .map(host -> host.substring(0, host.length() - HOST.length()))
                .filter(variable::startsWith)
                .map(service -> AFTER_THE_NAME.matcher(variable.substring(service.length())))
                .anyMatch(Matcher::matches);
    }
}
