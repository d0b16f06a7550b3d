/**
 * Reads and checks the job file of the agent, and writes one from a crontab.
 *
 * <p>This package has no threads. A {@code JobFile} is read like this:
 *
 * <ol>
 *   <li>{@code YamlSyntax} and {@code YamlTree} parse the text into a {@code Yaml} value of limited size.
 *   <li>{@code JobFileReader} makes a {@code Section} of the defaults and of each job. Each allowed key is a
 *       {@code Setting}.
 *   <li>{@code JobEntry} joins a job with the defaults, checks that its keys fit together, and makes a
 *       {@code JobDefinition}.
 * </ol>
 *
 * <p>{@code Errors} collects the mistakes, so that the user sees several at once. For an import, {@code CrontabReader}
 * turns each {@code CronLine} into an {@code ImportedJob}, and adds what cron takes from the {@code CronSurroundings}.
 */
@NullMarked
package dev.highlander.cli.jobfile;

import org.jspecify.annotations.NullMarked;
