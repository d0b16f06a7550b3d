package dev.highlander.spring.internal.scheduled;

import dev.highlander.job.JobSpec;
import java.util.function.UnaryOperator;

/**
 * The attributes of {@link dev.highlander.spring.ClusterSingleton} that apply to each job of a method.
 *
 * @param anewEachTerm whether rates and delays begin anew in each term
 * @param others applies the other attributes
 */
public record JobSettings(boolean anewEachTerm, UnaryOperator<JobSpec> others) {}
