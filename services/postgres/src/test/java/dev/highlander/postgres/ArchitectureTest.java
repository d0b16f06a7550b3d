package dev.highlander.postgres;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.belongToAnyOf;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.conditions.ArchPredicates.are;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import dev.highlander.time.Time;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The directions between the packages of this module. */
@Tag("slow")
class ArchitectureTest {
    private static final String TOP = "dev.highlander.postgres";
    private static final String PROTOCOL = TOP + ".internal.protocol";
    private static final String URL = TOP + ".internal.url";
    private static final String SCHEMA = TOP + ".internal.schema";
    private static final String SESSION = TOP + ".internal.session";
    private static final String JOB = TOP + ".internal.job";
    private static final String PROVIDER = TOP + ".internal.provider";

    private static final JavaClasses MODULE = new ClassFileImporter()
            .withImportOption(new ImportOption.DoNotIncludeTests())
            .importPackages(TOP);

    private static void refuse(String from, String... to) {
        noClasses()
                .that()
                .resideInAPackage(from)
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(to)
                .check(MODULE);
    }

    @Test
    void each_package_knows_only_the_packages_below_it() {
        refuse(PROTOCOL, URL, SCHEMA, SESSION, JOB, PROVIDER);
        refuse(URL, SESSION, JOB, PROVIDER);
        refuse(SCHEMA, SESSION, JOB, PROVIDER);
        refuse(SESSION, JOB, PROVIDER);
        refuse(JOB, PROVIDER);
        refuse(TOP, PROVIDER);
    }

    /** Postgres' locks must work on a class path without the JDBC module. */
    @Test
    void only_the_code_for_data_sources_needs_the_jdbc_module() {
        noClasses()
                .that()
                .haveNameNotMatching(".*\\.(TermDataSource|DataSourceSettings|UrlConnector)")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("dev.highlander.jdbc..")
                .check(MODULE);
    }

    /** The socket factory is public API, so it can't move to the package that uses it. */
    @Test
    void internal_packages_use_only_values_and_the_socket_factory_of_the_public_types() {
        noClasses()
                .that()
                .resideInAnyPackage(PROTOCOL, URL, SCHEMA, SESSION, JOB)
                .should()
                .dependOnClassesThat(resideInAPackage(TOP)
                        .and(DescribedPredicate.not(belongToAnyOf(LedgerTerm.class, WakeableSocketFactory.class))))
                .check(MODULE);
    }

    @Test
    void the_machines_have_no_threads_no_input_or_output_and_no_clock() {
        noClasses()
                .that(are(resideInAPackage(PROTOCOL)))
                .should()
                .dependOnClassesThat(resideInAnyPackage(
                                "java.sql..", "java.io..", "java.nio..", "java.util.concurrent..", "org.postgresql..")
                        .or(belongToAnyOf(Thread.class, System.class, Time.class)))
                .check(MODULE);
    }
}
