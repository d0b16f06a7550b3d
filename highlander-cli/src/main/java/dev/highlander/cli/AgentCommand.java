package dev.highlander.cli;

import dev.highlander.cli.agent.Account;
import dev.highlander.cli.agent.AgentProcess;
import dev.highlander.cli.agent.Host;
import dev.highlander.cli.agent.Mail;
import dev.highlander.cli.agent.OutputFiles;
import dev.highlander.cli.agent.OutputLog;
import dev.highlander.cli.guard.AgentGuards;
import dev.highlander.cli.input.ExitStatus;
import dev.highlander.cli.input.FailedException;
import dev.highlander.cli.jobfile.CronSurroundings;
import dev.highlander.cli.jobfile.CrontabImport;
import dev.highlander.cli.jobfile.JobFile;
import dev.highlander.cli.jobfile.NextTicks;
import dev.highlander.cli.log.Narrator;
import dev.highlander.cli.page.PageOptions;
import dev.highlander.cli.place.LockServiceClient;
import dev.highlander.cli.place.NodeOptions;
import dev.highlander.cli.run.HttpOptions;
import dev.highlander.cli.run.Program;
import dev.highlander.lock.Lease;
import dev.highlander.spi.Listen;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "agent",
        customSynopsis = {
            "highlander agent [--locks URL] [OPTIONS] FILE",
            "       highlander agent --check FILE",
            "       highlander agent --import [OPTIONS] CRONTAB%n"
        },
        header = "Runs the daemons and scheduled commands of a job file, each on one node.",
        description = {
            "Start an agent with the same file on each machine. Each job has a key, and runs where its key is held. The"
                    + " output of the jobs goes to standard output, with the key before each line.",
            "",
            "SIGHUP reads the file again, and applies what has changed. A file with errors is refused, and the jobs go on."
                    + " SIGTERM and SIGINT stop all jobs: each gets SIGTERM, and SIGKILL after its grace. A scheduled run"
                    + " first has up to 30 s to finish, unless a second signal comes. For longer runs, drain the node first.%n",
        },
        exitCodeList = {
            "0:a signal has stopped the agent, or the file has passed --check",
            "64:the job file, the command line, a variable or the configuration file is wrong",
            "69:the lock service could not be used within --connect-timeout",
            "70:a bug in highlander",
            "71:the system refused a resource that highlander needs, such as a guard or the port of --http",
            "78:the lock service refused this node when it first connected, and retrying won't help",
        },
        footer = {
            "  (umask 077; crontab -l | highlander agent --import - >jobs.yaml)",
            "  highlander agent --check - <jobs.yaml",
            "  highlander agent --locks postgres://user@db.example/app --http 9100 jobs.yaml",
        })
final class AgentCommand extends LockServiceCommand {
    @Parameters(arity = "0..1", paramLabel = "FILE", description = "The job file, or the crontab to import.")
    private @Nullable Path file;

    @Option(
            names = "--check",
            order = 1,
            description =
                    "Run nothing. Print the errors of the file on this machine, or the next runs of its jobs. For -, check only the text on standard input.")
    private boolean checks;

    @Option(
            names = "--import",
            order = 2,
            description = "Run nothing. Print a job file for a crontab; - is standard input.")
    private boolean imports;

    @Mixin
    private final ImportOptions importing = new ImportOptions();

    @Mixin
    private final NodeOptions how = new NodeOptions();

    @Mixin
    private final OutlastOption outlast = new OutlastOption();

    @Mixin
    private final AgentGuards guards = new AgentGuards();

    @Mixin
    private final HttpOptions http = new HttpOptions();

    @Mixin
    private final OutputFiles outputs = new OutputFiles();

    @Mixin
    private final PageOptions page = new PageOptions();

    @Option(names = "--quiet", order = 89, description = "Log only warnings, failures and the output of the jobs.")
    private boolean quiet;

    @Override
    public Integer call() throws InterruptedException {
        logging.configure();
        logging.leaveOutAdvice();
        if (Program.ON_WINDOWS) {
            throw new FailedException(ExitStatus.SYSTEM, "The agent needs Linux. On Windows, run it in WSL.");
        }
        Path given = file;
        if (given == null) {
            throw FailedException.usage(
                    "The file argument is missing. Give the path of " + (imports ? "a crontab." : "a job file."));
        }
        if (checks && imports) {
            throw FailedException.usage("--check reads a job file, and --import writes one. Give one of them.");
        }
        Account account = Account.own(environment);
        if (imports) {
            return imported(given, account);
        }
        boolean isTextOnly = checks && given.toString().equals("-");
        Path path = isTextOnly ? Path.of("/dev/stdin") : throughLinks(given);
        JobFile jobs = JobFile.read(path, !isTextOnly && account.isRoot());
        jobs.errors().forEach(error -> printToStderr("ERROR", error));
        if (!jobs.errors().isEmpty()) {
            return ExitStatus.USAGE;
        }
        if (!checks) {
            return run(path, jobs, account);
        }
        Lease lease = how.lease().orElse(Lease.DEFAULT);
        var _ = outlast.checked(lease);
        JobFile.remoteWorkWarnings(jobs.jobs()).forEach(warning -> printToStderr("WARN", warning));
        out.print(NextTicks.describe(jobs, Instant.now()));
        return isTextOnly ? ExitStatus.OK : checkMachine(jobs, new Host(account, lease, environment));
    }

    /**
     * Keeps the links by which the shell has entered its directory, so that a reload follows a link to the current release. The JVM's own
     * working directory has them resolved. PWD is outdated if the parent process has changed the directory without a shell.
     */
    private Path throughLinks(Path given) {
        try {
            Path entered = Path.of(environment.getOrDefault("PWD", ""));
            Path real = Path.of("").toAbsolutePath();
            return entered.isAbsolute() && !entered.equals(real) && Files.isSameFile(entered, real)
                    ? entered.resolve(given)
                    : given;
        } catch (IOException | InvalidPathException _) {
            return given;
        }
    }

    private int imported(Path crontab, Account account) {
        Host host = new Host(account, Lease.DEFAULT, environment);
        CronSurroundings machine = CronSurroundings.read(Path.of("/"), environment, account.name(), host::lacksHome);
        CrontabImport result = importing.convert(crontab, machine, error -> printToStderr("ERROR", error));
        result.remarks().forEach(remark -> printToStderr("WARN", remark));
        if (result.yaml().isEmpty()) {
            throw FailedException.usage("The crontab has no line that can become a job. Give another file.");
        }
        out.writeBytes(result.yaml().getBytes(StandardCharsets.UTF_8)); // whatever the locale is
        out.flush();
        return ExitStatus.OK;
    }

    private int checkMachine(JobFile jobs, Host host) {
        jobs.jobs()
                .forEach(job -> Mail.hindrance(job)
                        .ifPresent(why ->
                                printToStderr("WARN", jobs.lineAbout(job, job.key() + " can't send mail. " + why))));
        jobs.jobs().stream()
                .filter(job -> job.user().filter(host::hasExpired).isPresent())
                .forEach(job -> printToStderr(
                        "WARN",
                        jobs.lineAbout(
                                job,
                                job.key() + " will run, although cron would refuse it, because its user's account or"
                                        + " password has expired. Remove the job if it must not run.")));
        List<String> hindrances = jobs.jobs().stream()
                .flatMap(job -> host.hindrance(job).stream()
                        .map(why -> jobs.lineAbout(job, job.key() + " can't run on this machine. " + why)))
                .toList();
        hindrances.forEach(each -> printToStderr("ERROR", each));
        return hindrances.isEmpty() ? ExitStatus.OK : ExitStatus.USAGE;
    }

    private int run(Path path, JobFile jobs, Account account) throws InterruptedException {
        where.refuseDoubtfulPlace(environment);
        where.refuseLedger(how);
        LockServiceClient client = where.place(environment, how, Listen.OFF, guards::ignore);
        Optional<Duration> outage = outlast.checked(client.lease(how));
        Narrator narrator = new Narrator(
                err, false, logging.format(), Map.of("node", how.node().name()), quiet);
        if (!http.isGiven()) {
            page.refuseUnused();
        }
        Optional<AgentProcess.Port> port = http.isGiven()
                ? Optional.of(new AgentProcess.Port(page.access(), Objects.requireNonNull(http.open(narrator))))
                : Optional.empty();
        askForInit(narrator);
        guards.start(environment, client.lease(how), narrator);
        AgentProcess process = new AgentProcess(
                path,
                account,
                new AgentProcess.Connection(client, where.namespace(), how),
                guards,
                narrator,
                new OutputLog(out, logging.format()),
                outputs.directory(environment),
                environment);
        return process.run(jobs, how, outage, port);
    }
}
