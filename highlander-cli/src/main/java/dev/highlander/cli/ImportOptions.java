package dev.highlander.cli;

import dev.highlander.cli.input.FailedException;
import dev.highlander.cli.jobfile.CronSurroundings;
import dev.highlander.cli.jobfile.CrontabImport;
import dev.highlander.cli.jobfile.JobFile;
import dev.highlander.lock.Key;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of {@code agent --import}. */
final class ImportOptions {
    @Option(
            names = "--user",
            paramLabel = "NAME",
            order = 3,
            description = "With --import: the owner of the crontab. Default: the present user.")
    private @Nullable String user;

    @Option(
            names = "--crontab-format",
            paramLabel = "KIND",
            order = 4,
            converter = CrontabImport.OfFormat.class,
            completionCandidates = CrontabImport.OfFormat.class,
            description =
                    "With --import: the format of the crontab. Write system if each line names a user, as in /etc/cron.d, and otherwise user. Default: guessed"
                            + " from the path and the text.")
    private CrontabImport.@Nullable Format format;

    @Option(
            names = "--names-from",
            paramLabel = "FILE",
            order = 5,
            description =
                    "With --import: the earlier job file of this crontab. Its jobs and its shared key keep their names.")
    private @Nullable Path namesFrom;

    @Option(
            names = "--same-machine",
            paramLabel = "KEY",
            order = 6,
            converter = CrontabImport.OfSharedKey.class,
            description =
                    "With --import: the key that the jobs share. Default: the key in the file of --names-from, or a name built from the crontab's user and file name.")
    private @Nullable Key sameMachine;

    /** {@code report} gets the errors of the earlier job file. */
    CrontabImport convert(Path crontab, CronSurroundings machine, Consumer<String> report) {
        Optional<JobFile> earlier = Optional.ofNullable(namesFrom).map(path -> JobFile.read(path, false));
        List<String> errors = earlier.map(JobFile::errors).orElse(List.of());
        errors.forEach(report);
        if (!errors.isEmpty()) {
            throw FailedException.usage("The file of --names-from can't be used. Give the job file that the agents run,"
                    + " and write the new one to another file.");
        }
        CrontabImport.Names names = new CrontabImport.Names(earlier, Optional.ofNullable(sameMachine));
        return CrontabImport.of(crontab, Optional.ofNullable(user), Optional.ofNullable(format), names, machine);
    }
}
