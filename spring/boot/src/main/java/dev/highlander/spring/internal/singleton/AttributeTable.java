package dev.highlander.spring.internal.singleton;

import static dev.highlander.spring.internal.singleton.AttributeTable.Use.APPLIES;
import static dev.highlander.spring.internal.singleton.AttributeTable.Use.PER_JOB;
import static dev.highlander.spring.internal.singleton.AttributeTable.Use.REFUSED;
import static dev.highlander.spring.internal.singleton.AttributeTable.Use.WARNING;

import dev.highlander.spring.ClusterSingleton;
import java.lang.System.Logger.Level;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.core.annotation.AnnotationUtils;

/** Says which attribute of {@link ClusterSingleton} applies to which kind of work, so that none is ignored in silence. */
record AttributeTable(AttributeValues values) {
    private static final System.Logger LOG = System.getLogger("dev.highlander.spring");

    enum Use {
        APPLIES,
        /** It applies, and may differ among scheduled methods that share a key. */
        PER_JOB,
        /** It has no effect, but the application starts with it. */
        WARNING,
        REFUSED
    }

    enum Work {
        SCHEDULE,
        /** A loop or a listener. */
        METHOD,
        /** Any other bean than a {@link #CHILD_SPEC} that runs as a whole. */
        BEAN,
        CHILD_SPEC
    }

    record Row(String attribute, Use schedule, Use method, Use bean, Use childSpec) {
        Use useFor(Work kind) {
            return switch (kind) {
                case SCHEDULE -> schedule;
                case METHOD -> method;
                case BEAN -> bean;
                case CHILD_SPEC -> childSpec;
            };
        }
    }

    static final List<Row> ROWS = List.of(
            new Row("restart", REFUSED, APPLIES, APPLIES, REFUSED),
            new Row("grace", APPLIES, APPLIES, APPLIES, REFUSED),
            new Row("outageGrace", REFUSED, APPLIES, APPLIES, REFUSED),
            new Row("expectProgress", REFUSED, APPLIES, APPLIES, REFUSED),
            new Row("catchUp", PER_JOB, REFUSED, WARNING, WARNING),
            new Row("timeLimit", PER_JOB, REFUSED, REFUSED, REFUSED),
            new Row("retries", PER_JOB, REFUSED, REFUSED, REFUSED),
            new Row("retryPause", PER_JOB, REFUSED, REFUSED, REFUSED),
            new Row("outlast", APPLIES, REFUSED, REFUSED, REFUSED),
            new Row("anewEachTerm", PER_JOB, REFUSED, REFUSED, REFUSED),
            new Row("startedByAnybody", PER_JOB, REFUSED, REFUSED, REFUSED),
            new Row("preferredNodes", APPLIES, APPLIES, APPLIES, APPLIES),
            new Row("avoidedNodes", APPLIES, APPLIES, APPLIES, APPLIES),
            new Row("podLabel", APPLIES, APPLIES, APPLIES, APPLIES));

    /** Warns of each attribute that does not apply to this {@code kind} of work, or refuses it. */
    void check(String origin, ClusterSingleton annotation, Work kind) {
        for (Row row : ROWS) {
            Use use = row.useFor(kind);
            if (use == WARNING && isSet(row, annotation)) {
                LOG.log(
                        Level.WARNING,
                        "{0} has {1} = {2}, which has no effect without a @Scheduled method. Remove {1}.",
                        origin,
                        row.attribute(),
                        valueOf(row, annotation));
            } else if (use == REFUSED && isSet(row, annotation)) {
                throw refusal(origin, row, kind);
            }
        }
    }

    private static RuntimeException refusal(String origin, Row row, Work kind) {
        if (kind == Work.SCHEDULE) {
            return new IllegalArgumentException(row.attribute()
                    + " is not for @Scheduled methods, which have retries, timeLimit and outlast instead.");
        }
        return row.bean() == APPLIES
                ? SingletonProblems.overruled(origin)
                : new IllegalArgumentException(
                        row.attribute() + " is for @Scheduled methods, and it has no @Scheduled.");
    }

    /** Refuses scheduled methods of one key that disagree about a setting of that key. */
    void checkAgreement(String origin, List<ClusterSingleton> annotations) {
        for (Row row : ROWS) {
            List<String> found = annotations.stream()
                    .map(each -> valueOf(row, each))
                    .distinct()
                    .toList();
            if (row.schedule() == APPLIES && found.size() > 1) {
                throw SingletonProblems.disagreeAboutKey(origin, row.attribute(), found);
            }
        }
    }

    private boolean isSet(Row row, ClusterSingleton annotation) {
        return !valueOf(row, annotation).equals(text(AnnotationUtils.getDefaultValue(annotation, row.attribute())));
    }

    private String valueOf(Row row, ClusterSingleton annotation) {
        return text(AnnotationUtils.getValue(annotation, row.attribute()));
    }

    private String text(@Nullable Object value) {
        return value instanceof String[] names
                ? String.join(",", values.names(names))
                : values.text(String.valueOf(value)).orElse("");
    }
}
