/**
 * Lets a run outlast an outage of the lock service. The run <em>reserves</em> its key in a record. That extends the deadline of its
 * hold, because every successor reads the record and waits. The numbers of the rules are those of {@code proof/spec/reservation.md}.
 *
 * <p>Two pure machines decide: {@code ReservationWait} for a successor, and {@code ReservationMachine} for the holder. The wait has
 * a {@code TallyMachine}, which lets it go on where an earlier wait has ended.
 * {@code ReservedHold} runs them, between the lock service and the singleton. So the protocols of the lock services know nothing of
 * reservations, and the singleton only sees a hold that becomes startable later or lasts longer. {@code NodeReservations} does the I/O.
 *
 * <p>{@code ReclaimMachine} needs no hold. It frees the reservation of a dead process after a restart, and {@code ProcessPort} has the
 * proof of that death. {@code ReclaimRunner} runs it.
 *
 * <p>A shutdown, which gives reservations up, is the JVM's shutdown hook, the outermost supervisor's {@code close()}, or the close of the
 * Spring context. It affects only the singletons that it will close, so the hook skips those started {@code withoutShutdownHook()}.
 *
 * <p>Only Highlander's own modules may use this package.
 */
@NullMarked
package dev.highlander.internal.reservation;

import org.jspecify.annotations.NullMarked;
