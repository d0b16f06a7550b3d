package dev.highlander.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaCodeUnit;
import com.tngtech.archunit.core.domain.JavaMember;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.domain.properties.HasModifiers;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The rules of the architecture that span modules. Core and Postgres each have a test of their own packages. */
@Tag("slow")
class ModulesArchitectureTest {
    private static final String OURS = "dev.highlander";
    private static final String MESSAGING = OURS + ".spring.internal.messaging";
    private static final Path FRONT_END_INTERNALS = Path.of("src/test/resources/front-end-internals.txt");

    private static final Predicate<JavaClass> FRONT_END = named("(cli|page|spring|micrometer)\\..*");
    private static final Predicate<JavaClass> INTERNAL = named("(.*\\.)?internal\\..*");
    private static final Predicate<JavaClass> PLUMBING = INTERNAL.or(named("(.*\\.)?spi\\..*"));
    private static final Predicate<JavaClass> LOCK_SERVICE =
            named("(postgres|jdbc|store|cluster|kubernetes|redis|mongodb)\\..*");
    private static final Predicate<JavaClass> PROTOCOL = named(".*\\.protocol\\..*|.*(Protocol|Machine|Rules)(\\$.*)?");

    /** Matches the full names of methods and fields that use threads, I/O or a clock. */
    private static final Pattern IMPURE = Pattern.compile(String.join(
            "|",
            "java\\.lang\\.(Thread|Runtime|Process|ProcessBuilder|ProcessHandle)\\..*",
            "java\\.lang\\.System(?!\\.arraycopy)[.$].*",
            ".*\\.(wait|notify|notifyAll)\\((long.*)?\\)",
            "java\\.util\\.(Timer|concurrent(?!\\.TimeUnit\\.(to|convert|[A-Z])))\\..*",
            "javax?\\.(io|sql|nio\\.(file|channels)|net(?!\\.UR(I|LEncoder|LDecoder)\\.))\\..*",
            "org\\.(jgroups|postgresql|slf4j)\\..*",
            "java\\.time\\.(Clock\\.|\\w+\\.now\\().*",
            "dev\\.highlander\\.time\\.(Agenda|Time(?!\\.plus))\\..*",
            "dev\\.highlander\\.store\\.spi\\.Store\\.[a-z].*"));

    /** Matches the full names of methods that run work on the common pool or on a virtual thread. */
    private static final Pattern SHARED_THREADS = Pattern.compile(String.join(
            "|",
            "java\\.util\\.concurrent\\.ForkJoin(Pool\\.(execute|submit|invoke|schedule)|Task\\.fork).*",
            "java\\.lang\\.Process(Handle)?\\.onExit\\(.*",
            "java\\..*\\.(\\w+Async|delayedExecutor)\\((?!.*\\.Executor\\)).*",
            "java\\..*\\.(parallel|parallelStream|ofVirtual|startVirtualThread|newVirtualThreadPerTaskExecutor)\\(.*"));

    private static final JavaClasses ALL = new ClassFileImporter()
            .withImportOption(new ImportOption.DoNotIncludeTests())
            .withImportOption(location -> !location.contains("/dev/highlander/embedded/"))
            .withImportOption(location -> !location.contains("/dev/highlander/drills/"))
            .importPackages(OURS);

    /** Follows calls, so the parts and helpers of a protocol are checked wherever they are. It can't follow a call of an interface. */
    @Test
    void protocols_and_the_code_that_they_call_use_no_threads_no_input_or_output_and_no_clock() {
        Set<JavaCodeUnit> reached = new HashSet<>();
        classes(PROTOCOL).flatMap(type -> type.getCodeUnits().stream()).forEach(code -> follow(code, reached));

        assertThat(reached)
                .extracting(code -> code.getOwner().getSimpleName())
                .contains(
                        "PostgresProtocol",
                        "TableProtocol",
                        "StoreProtocol",
                        "ClusterProtocol",
                        "Registry",
                        "SingletonMachine");
        assertThat(reached.stream()
                        // It takes only literal addresses, so InetAddress looks up no name.
                        .filter(code -> !code.getOwner().getSimpleName().equals("ListenAddress"))
                        .flatMap(code -> code.getAccessesFromSelf().stream())
                        .filter(access ->
                                IMPURE.matcher(access.getTarget().getFullName()).matches())
                        .map(JavaAccess::getDescription))
                .isEmpty();
    }

    /** The application may occupy those threads for any time. Only the command has its JVM to itself. */
    @Test
    void nothing_of_a_node_runs_on_the_common_pool_or_on_a_virtual_thread() {
        assertThat(classes(named("cli\\..*").negate())
                        .flatMap(type -> type.getAccessesFromSelf().stream())
                        .filter(access -> SHARED_THREADS
                                .matcher(access.getTarget().getFullName())
                                .matches())
                        // The starter makes virtual threads for the application's own work.
                        .filter(access -> !(named("spring\\..*").test(access.getOriginOwner())
                                && access.getName().equals("ofVirtual")))
                        .map(JavaAccess::getDescription))
                .isEmpty();
    }

    @Test
    void lock_services_know_nothing_of_the_floors_above_them() {
        Predicate<JavaClass> above =
                FRONT_END.or(named("internal\\.(singleton|job|location|placement|request|status)\\..*"));

        // These packages lend the application's connections, and only share their module with a lock service.
        Predicate<JavaClass> loans = named("jdbc\\.(datasource|internal\\.(loan|fence))\\..*");

        assertThat(usedBy(LOCK_SERVICE.and(loans.negate())).filter(above)).isEmpty();
        assertThat(usedBy(loans).filter(above).map(JavaClass::getSimpleName))
                .containsOnly("TermFence", "Marks", "Mode");
    }

    @Test
    void listeners_and_pollers_share_only_the_receiver_and_sources_know_no_poller() {
        assertThat(messagingUsedBy("receiver")).isEmpty();
        assertThat(messagingUsedBy("listeners")).containsOnly("receiver");
        assertThat(messagingUsedBy("pollers")).containsOnly("receiver", "pollers.sources");
        assertThat(messagingUsedBy("pollers.sources")).containsOnly("receiver");
    }

    @Test
    void the_sources_of_pollers_have_one_way_in() {
        Predicate<JavaClass> sources = inMessaging("pollers.sources");

        assertThat(usedBy(sources.negate()).filter(sources).map(JavaClass::getSimpleName))
                .containsOnly("Sources", "Poller", "FileMark");
    }

    /** An application may have either library without the other, or neither. */
    @Test
    void only_the_sources_of_files_and_mails_need_their_libraries() {
        assertThat(usersOf("org.springframework.integration.file."))
                .containsOnly("Downloads", "DownloadStop", "Streams", "FileFilters");
        assertThat(usersOf("jakarta.mail.")).containsOnly("Mailbox");
    }

    /** The two exceptions let a program name a guard, which the text of a setting can't do. */
    @Test
    void no_new_public_signature_names_a_type_of_spi_or_internal() {
        assertThat(classes(ModulesArchitectureTest::isApi).flatMap(ModulesArchitectureTest::signaturesWithPlumbing))
                .containsExactlyInAnyOrder(
                        "dev.highlander.jdbc.JdbcLocks$Builder.listen(dev.highlander.spi.Listen)",
                        "dev.highlander.postgres.PostgresLocks$Builder.listen(dev.highlander.spi.Listen)");
    }

    @Test
    void front_ends_use_only_the_recorded_internal_types() throws IOException {
        List<String> used = usedBy(FRONT_END)
                .filter(INTERNAL.and(FRONT_END.negate()))
                .map(type -> type.getName().replaceFirst("\\$.*", ""))
                .distinct()
                .sorted()
                .toList();
        if (Boolean.getBoolean("promises.record")) {
            Files.write(FRONT_END_INTERNALS, used);
        }

        assertThat(used)
                .as(
                        "Use the public API if you can. Otherwise run proof/compatibility/record, which renews %s",
                        FRONT_END_INTERNALS)
                .isNotEmpty()
                .isSubsetOf(Files.readAllLines(FRONT_END_INTERNALS));
    }

    private static Predicate<JavaClass> named(String belowOurPackage) {
        Pattern name = Pattern.compile(Pattern.quote(OURS + ".") + "(" + belowOurPackage + ")");
        return type -> name.matcher(type.getBaseComponentType().getName()).matches();
    }

    private static Predicate<JavaClass> inMessaging(String part) {
        return type -> type.getPackageName().equals(MESSAGING + "." + part);
    }

    private static Stream<String> messagingUsedBy(String part) {
        return usedBy(inMessaging(part))
                .filter(inMessaging(part).negate())
                .map(JavaClass::getPackageName)
                .filter(name -> name.startsWith(MESSAGING))
                .map(name -> name.replace(MESSAGING + ".", ""));
    }

    private static Stream<String> usersOf(String library) {
        return classes(type -> type.getDirectDependenciesFromSelf().stream()
                        .anyMatch(use -> use.getTargetClass().getName().startsWith(library)))
                .map(JavaClass::getSimpleName);
    }

    private static Stream<JavaClass> classes(Predicate<JavaClass> wanted) {
        return ALL.stream().filter(wanted);
    }

    private static Stream<JavaClass> usedBy(Predicate<JavaClass> users) {
        return classes(users)
                .flatMap(type -> type.getDirectDependenciesFromSelf().stream())
                .map(use -> use.getTargetClass().getBaseComponentType())
                .distinct();
    }

    private static void follow(JavaCodeUnit code, Set<JavaCodeUnit> reached) {
        if (code.getFullName().startsWith(OURS) && reached.add(code)) {
            for (JavaAccess<?> access : code.getAccessesFromSelf()) {
                if (access.getTarget().resolveMember().orElse(null) instanceof JavaCodeUnit called) {
                    follow(called, reached);
                }
            }
        }
    }

    private static boolean isApi(JavaClass type) {
        return isVisible(type)
                && !PLUMBING.test(type)
                && !type.getName().startsWith(OURS + ".cli.")
                && type.getEnclosingClass().map(ModulesArchitectureTest::isApi).orElse(true);
    }

    private static boolean isVisible(HasModifiers part) {
        return !Collections.disjoint(part.getModifiers(), Set.of(JavaModifier.PUBLIC, JavaModifier.PROTECTED));
    }

    private static Stream<String> signaturesWithPlumbing(JavaClass type) {
        Stream<String> supertypes = type.getAllClassesSelfIsAssignableTo().stream()
                .filter(PLUMBING)
                .map(parent -> type.getName() + " is a " + parent.getName());
        Stream<String> members = type.getMembers().stream()
                .filter(member -> isVisible(member)
                        && member.getAllInvolvedRawTypes().stream().anyMatch(PLUMBING))
                .map(JavaMember::getFullName);
        return Stream.concat(supertypes, members);
    }
}
