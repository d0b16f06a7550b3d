package dev.highlander;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaCall.Predicates.target;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.assignableTo;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.belongToAnyOf;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.equivalentTo;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.properties.HasName.Predicates.nameMatching;
import static com.tngtech.archunit.core.domain.properties.HasOwner.Predicates.With.owner;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.methods;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaMethod;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import dev.highlander.lock.LocalLocks;
import dev.highlander.lock.Locks;
import dev.highlander.spi.Access;
import dev.highlander.supervisor.CheckReturnValue;
import dev.highlander.time.Time;
import java.time.Clock;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The directions in which the packages of core may depend on each other. */
@Tag("thorough")
class ArchitectureTest {
    private static final String TOP = "dev.highlander";
    private static final String LOCK = "dev.highlander.lock";
    private static final String LOCK_KIT = "dev.highlander.spi";
    private static final String SUPERVISOR = "dev.highlander.supervisor";
    private static final String THREAD = "dev.highlander.internal.thread";
    private static final String SINGLETON = "dev.highlander.internal.singleton";
    private static final String NODE = "dev.highlander.internal.node";
    private static final String HINTS = SINGLETON + ".hints";
    private static final String REPORT = SINGLETON + ".report";
    private static final String LOCATION = "dev.highlander.internal.location";
    private static final String PLACEMENT = "dev.highlander.internal.placement";
    private static final String REQUEST = "dev.highlander.internal.request";
    private static final String STATUS = "dev.highlander.internal.status";
    private static final String VERDICT = "dev.highlander.internal.verdict";
    private static final String ACCESS = "dev.highlander.internal.access";
    private static final String SHARED = "dev.highlander.internal.shared";
    private static final String CLASH = "dev.highlander.internal.clash";
    private static final String DATABASE = "dev.highlander.internal.database";
    private static final String FILES = "dev.highlander.internal.files";
    private static final String CHILDREN = "dev.highlander.internal.supervisor";
    private static final String LIFELINE = "dev.highlander.internal.lifeline";
    private static final String RESERVATION = "dev.highlander.internal.reservation";
    private static final String TIME = "dev.highlander.time";
    private static final String JOB = "dev.highlander.internal.job";
    private static final String PARALLEL = "dev.highlander.internal.parallel";

    /** The packages above the locks, from the top down. */
    private static final List<String> FLOORS = List.of(
            TOP + ".internal.health",
            VERDICT,
            NODE,
            HINTS,
            REPORT,
            SINGLETON,
            JOB + ".request",
            JOB,
            JOB + ".schedule",
            JOB + ".record",
            STATUS,
            REQUEST,
            PLACEMENT,
            LOCATION,
            RESERVATION,
            ACCESS,
            PARALLEL);

    private static final String MACHINES = "dev\\.highlander\\.("
            + "internal\\.singleton\\.(SingletonMachine|StopRules|ProgressWatch|HaltReprieve|LeaseDisturbances|report\\.(FailureSeries|LostWaits|TransactionSearch))"
            + "|internal\\.\\w+\\.((Location|Move|Placement|Request|Standstill)Machine|StandstillRecords|PauseCopy|RollCall|WindDown|LastHolder|NodeNames|Balance|Mobility|FailingKeys|Failures)"
            + "|internal\\.shared\\.Gossip" + "|internal\\.supervisor\\.(OutageStop|RestartWindow)"
            + "|internal\\.reservation\\.(Reservation(Machine|Wait|Action|Status)?|TallyMachine|WaitTally|ReclaimMachine)"
            + "|internal\\.job\\.\\w+\\.(Job(Machine|Term|Record|Action|Queue)|Outlast|ResumePoint|InstanceDelay|Backlog|Turn|ManualRunAnswer|Ticks|Entries|FailedRuns|Notices?|Suspicions?|RunId|Stall|Acknowledgement|BackgroundWork|Places|Roster|ListResumePoint|ListMark|ListedRecords)"
            + "|supervisor\\.(SupervisorMachine|ChildStates?|Refusals)"
            + ")(\\$.*)?";

    private static final JavaClasses CORE = new ClassFileImporter()
            .withImportOption(new ImportOption.DoNotIncludeTests())
            .importPackages(TOP);

    @Test
    void lock_knows_neither_the_supervisor_nor_the_top() {
        noClasses()
                .that()
                .resideInAnyPackage(LOCK, LOCK_KIT, FILES)
                .should()
                .dependOnClassesThat(
                        resideInAnyPackage(SUPERVISOR, CHILDREN, TOP, SINGLETON, LOCATION, PLACEMENT, REQUEST, STATUS)
                                .and(not(equivalentTo(CheckReturnValue.class))))
                .check(CORE);
    }

    @Test
    void supervisor_knows_neither_the_locks_nor_the_top() {
        noClasses()
                .that()
                .resideInAnyPackage(SUPERVISOR, CHILDREN)
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(LOCK, LOCK_KIT, FILES, TOP, SINGLETON, LOCATION, PLACEMENT, REQUEST, STATUS)
                .check(CORE);
    }

    @Test
    void time_and_thread_know_nothing_else_of_ours() {
        noClasses()
                .that()
                .resideInAnyPackage(TIME, THREAD)
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(
                        TOP,
                        LOCK,
                        LOCK_KIT,
                        SUPERVISOR,
                        SINGLETON,
                        LOCATION,
                        PLACEMENT,
                        REQUEST,
                        STATUS,
                        FILES,
                        CHILDREN)
                .check(CORE);
    }

    @Test
    void hints_see_a_singleton_only_through_their_own_interface() {
        noClasses()
                .that()
                .resideInAnyPackage(LOCATION, PLACEMENT, REQUEST, STATUS)
                .should()
                .dependOnClassesThat(resideInAnyPackage(SINGLETON, FILES, CHILDREN, SUPERVISOR)
                        .and(not(equivalentTo(CheckReturnValue.class)))
                        .or(equivalentTo(Highlander.class))
                        .or(equivalentTo(Singleton.class)))
                .check(CORE);
    }

    @Test
    void internal_packages_form_no_cycle() {
        slices().matching(TOP + ".internal.(**)").should().beFreeOfCycles().check(CORE);
    }

    @Test
    void each_floor_knows_only_the_floors_below_it() {
        for (int i = 1; i < FLOORS.size(); i++) {
            noClasses()
                    .that()
                    .resideInAPackage(FLOORS.get(i))
                    .should()
                    .dependOnClassesThat()
                    .resideInAnyPackage(FLOORS.subList(0, i).toArray(String[]::new))
                    .check(CORE);
        }
        noClasses()
                .that()
                .resideInAnyPackage(
                        LOCK, LOCK_KIT, FILES, LIFELINE, SHARED, CLASH, DATABASE, SUPERVISOR, CHILDREN, TIME, THREAD)
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(FLOORS.toArray(String[]::new))
                .check(CORE);
    }

    @Test
    void the_code_that_safety_rests_on_knows_neither_placement_nor_requests_nor_labels() {
        noClasses()
                .that()
                .haveNameMatching(
                        SINGLETON
                                + "\\.(Singleton(Machine|Runner|View)|ChildUnderTerm|Reserving|StuckChild|PendingRelease)(\\$.*)?")
                .should()
                .dependOnClassesThat(
                        resideInAnyPackage(LOCATION, PLACEMENT, REQUEST, STATUS).or(nameMatching(".*Label.*")))
                .check(CORE);
    }

    @Test
    void hints_give_the_machine_only_events_that_leave_a_key_to_others() {
        assertThat(CORE.stream()
                        .filter(resideInAnyPackage(HINTS))
                        .flatMap(type -> type.getConstructorCallsFromSelf().stream())
                        .map(call -> call.getTargetOwner())
                        .filter(assignableTo(SINGLETON + ".SingletonMachine$Event"))
                        .map(JavaClass::getSimpleName))
                .containsOnly("Standstill", "Deferral", "StepDown");
    }

    @Test
    void only_the_node_knows_a_runner() {
        String runner = SINGLETON + "\\.SingletonRunner(\\$.*)?";
        noClasses()
                .that()
                .resideOutsideOfPackage(NODE)
                .and()
                .haveNameNotMatching(runner)
                .should()
                .dependOnClassesThat()
                .haveNameMatching(runner)
                .check(CORE);
    }

    @Test
    void reports_only_read() {
        noClasses()
                .that()
                .resideInAPackage(REPORT)
                .should()
                .dependOnClassesThat()
                .haveNameMatching(".*\\.(HintEvents|NodeResources|JvmHalt|Hold|ReservedHold|Reserver)")
                .orShould()
                .callMethodWhere(target(owner(assignableTo(Locks.class)))
                        .and(not(target(nameMatching("time|node|guarantee|condition|listen|holder")))))
                .check(CORE);
    }

    @Test
    void no_cycle_around_a_singleton_has_more_than_seven_classes() {
        Map<String, Set<String>> reachable = new HashMap<>();
        for (JavaClass type : CORE.that(resideInAnyPackage(NODE, SINGLETON + ".."))) {
            Set<String> used = reachable.computeIfAbsent(outermost(type), any -> new HashSet<>());
            type.getDirectDependenciesFromSelf().forEach(each -> used.add(outermost(each.getTargetClass())));
        }
        reachable.forEach((via, beyond) ->
                reachable.values().stream().filter(used -> used.contains(via)).forEach(used -> used.addAll(beyond)));

        reachable.forEach((type, used) -> assertThat(used)
                .filteredOn(other -> reachable.getOrDefault(other, Set.of()).contains(type))
                .hasSizeLessThanOrEqualTo(7));
    }

    private static String outermost(JavaClass type) {
        return type.getName().replaceFirst("\\$.*", "");
    }

    /** Each such call ties a value and its reader into a cycle. The manual shows these, so they stay. */
    @Test
    void only_two_public_values_call_an_internal_reader() {
        assertThat(CORE.stream()
                        .filter(resideInAnyPackage(TOP, TOP + ".job").and(not(belongToAnyOf(Highlander.class))))
                        .flatMap(type -> type.getAccessesFromSelf().stream())
                        .filter(call -> resideInAnyPackage(REQUEST, STATUS, JOB + ".request")
                                .test(call.getTargetOwner()))
                        .map(call -> call.getOriginOwner().getSimpleName()))
                .containsOnly("JobStatus", "Status");
    }

    @Test
    void core_has_these_packages_and_no_other() {
        assertThat(CORE)
                .extracting(JavaClass::getPackageName)
                .containsOnly(
                        TOP,
                        VERDICT,
                        RESERVATION,
                        TOP + ".internal.log",
                        ACCESS,
                        TOP + ".internal.crypto",
                        TOP + ".internal.settings",
                        TOP + ".internal.health",
                        LOCK,
                        LOCK_KIT,
                        SUPERVISOR,
                        THREAD,
                        TIME,
                        NODE,
                        HINTS,
                        REPORT,
                        SINGLETON,
                        LOCATION,
                        PLACEMENT,
                        REQUEST,
                        STATUS,
                        SHARED,
                        CLASH,
                        DATABASE,
                        FILES,
                        CHILDREN,
                        LIFELINE,
                        PARALLEL,
                        TOP + ".job",
                        JOB,
                        JOB + ".record",
                        JOB + ".request",
                        JOB + ".schedule");
    }

    @Test
    void core_needs_only_the_java_base_module_and_the_null_annotations() {
        classes()
                .that()
                .doNotHaveSimpleName("Debugger") // it also works without java.management
                .and()
                .doNotHaveSimpleName("JdkConsole") // it is loaded only if java.logging is in use
                .should()
                .onlyDependOnClassesThat(areOursOrInJavaBaseOrJspecify())
                .check(CORE);
    }

    @Test
    void the_machines_have_no_threads_no_input_or_output_and_no_clock() {
        classes()
                .that()
                .haveNameMatching(MACHINES)
                .should()
                .onlyDependOnClassesThat(arePure())
                .check(CORE);
        noClasses()
                .that()
                .haveNameMatching(MACHINES)
                .should()
                .callMethodWhere(target(nameMatching("wait|notify|notifyAll"))
                        .or(target(owner(assignableTo(Time.class))).and(not(target(nameMatching("plus"))))))
                .check(CORE);
    }

    @Test
    void the_machines_of_certificates_have_no_threads_no_input_or_output_and_no_clock() {
        noClasses()
                .that()
                .haveNameMatching(
                        LIFELINE + "\\.(Certificates|CertificateRules|KnownProcesses|Watchlist|Reachability)(\\$.*)?")
                .should()
                .dependOnClassesThat(resideInAnyPackage("java.io..", "java.nio..", "java.util.concurrent..", TIME)
                        .or(equivalentTo(Thread.class))
                        .or(equivalentTo(System.class)))
                .check(CORE);
    }

    @Test
    void only_the_systems_time_reads_the_monotonic_clock() {
        noClasses()
                .that()
                .doNotHaveFullyQualifiedName("dev.highlander.time.SystemTime")
                .and()
                .haveNameNotMatching(LIFELINE + "\\.Lifeline(\\$.*)?") // a guard uses it, and has no Time
                .should()
                .callMethod(System.class, "nanoTime")
                .orShould()
                .callMethod(System.class, "currentTimeMillis")
                .orShould()
                .callMethod(Instant.class, "now")
                .orShould()
                .callMethodWhere(target(owner(assignableTo(Clock.class))))
                .check(CORE);
    }

    @Test
    void the_verdict_reads_neither_the_lock_service_nor_a_clock() {
        noClasses()
                .that()
                .haveNameMatching(VERDICT + "\\.\\w*(Rules|Facts|Verdict)")
                .should()
                .dependOnClassesThat(belongToAnyOf(Access.class, Locks.class, Time.class))
                .check(CORE);
    }

    @Test
    void one_class_makes_all_threads() {
        noClasses()
                .that()
                .resideOutsideOfPackage(THREAD)
                .should()
                .callConstructorWhere(target(owner(assignableTo(Thread.class))))
                .check(CORE);
    }

    @Test
    void a_method_that_returns_a_changed_copy_says_so_to_checkers() {
        methods()
                .that(describe(
                        "return their own class",
                        (JavaMethod method) -> method.getRawReturnType().equals(method.getOwner())))
                .and()
                .arePublic()
                .and()
                .areNotStatic()
                .and()
                .areDeclaredInClassesThat()
                .areNotInterfaces()
                .and()
                .areDeclaredInClassesThat()
                .resideOutsideOfPackage("..internal..")
                .and()
                .areNotDeclaredIn(LocalLocks.Builder.class) // a builder returns itself
                .should()
                .beAnnotatedWith(CheckReturnValue.class)
                .check(CORE);
    }

    /** Types that can't wait, do I/O or read a clock. */
    private static DescribedPredicate<JavaClass> arePure() {
        Set<String> others = Set.of(
                TOP + ".State",
                TOP + ".Reason",
                LOCATION + ".ReportedLocation",
                TOP + ".Standstill",
                TOP + ".Standstill$Kind",
                REQUEST + ".KnownStandstills",
                REQUEST + ".Trouble",
                REQUEST + ".Trouble$Kind",
                SHARED + ".MessageCodec",
                SHARED + ".SharedRecord",
                DATABASE + ".SilentTransaction",
                SHARED + ".Stamp",
                LOCK + ".Messages",
                "java.time.Instant",
                PLACEMENT + ".Placement",
                LOCK + ".Key",
                LOCK + ".Holder",
                LOCK + ".Loss",
                LOCK + ".Lease",
                TIME + ".DurationText",
                TIME + ".Time",
                SUPERVISOR + ".Exit",
                SUPERVISOR + ".Exit$Kind",
                SUPERVISOR + ".StopReason",
                SUPERVISOR + ".Strategy",
                SUPERVISOR + ".Backoff",
                SUPERVISOR + ".Restart",
                SUPERVISOR + ".AutomaticShutdown",
                SUPERVISOR + ".ChildInfo",
                SUPERVISOR + ".ChildType",
                SUPERVISOR + ".KillIgnoredException",
                SUPERVISOR + ".StartFailedException",
                SUPERVISOR + ".TooManyRestartsException",
                TOP + ".job.JobSpec",
                TOP + ".job.JobSpec$Overlap",
                TOP + ".job.JobStatus",
                TOP + ".job.RunRecord",
                TOP + ".job.RunRecord$Outcome",
                TOP + ".job.Schedule",
                TOP + ".job.Schedule$Kind",
                "java.time.Duration",
                "org.jspecify.annotations.Nullable");
        Set<String> forbidden =
                Set.of("java.lang.Thread", "java.lang.System", "java.lang.Runtime", "java.lang.Process");
        return describe("are pure", target -> {
            JavaClass type = target.getBaseComponentType();
            String name = type.getName();
            return type.isPrimitive()
                    || others.contains(name)
                    || name.matches(MACHINES)
                    || name.matches(
                            "dev\\.highlander\\.internal\\.(location|placement|request|shared)\\.\\w+Message(\\$.*)?")
                    || (type.getPackageName().equals("java.lang") && !forbidden.contains(name))
                    || type.getPackageName().equals("java.lang.runtime")
                    || type.getPackageName().equals("java.lang.invoke")
                    || type.getPackageName().equals("java.util")
                    || type.getPackageName().equals("java.util.function")
                    || type.getPackageName().equals("java.util.regex")
                    || type.getPackageName().equals("java.util.stream");
        });
    }

    private static DescribedPredicate<JavaClass> areOursOrInJavaBaseOrJspecify() {
        Set<String> javaBase = Object.class.getModule().getPackages();
        return describe("are ours, in java.base or of JSpecify", target -> {
            JavaClass type = target.getBaseComponentType();
            String name = type.getPackageName();
            return type.isPrimitive()
                    || name.equals(TOP)
                    || name.startsWith(TOP + ".")
                    || name.equals("org.jspecify.annotations")
                    || javaBase.contains(name);
        });
    }
}
