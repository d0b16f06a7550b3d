/**
 * Singletons and their leases as metrics.
 *
 * <p>{@code HighlanderMetrics} is the entry, and any thread may call it. It keeps {@code KeyMeters} for each open
 * singleton, {@code JobMeters} for each job, and {@code ProblemGauges} for the problems of the lock service.
 */
package dev.highlander.micrometer;
