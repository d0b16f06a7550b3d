/**
 * Hands over the files and mails that a source has fetched and not yet sent. {@code Sources} is the only way into this package.
 *
 * <p>This code depends on private members of Spring Integration, so it does not grow. If you find another setup that can lose an item, add
 * a warning that names the safe recipe. {@code docs/adr/0030-private-members-of-spring.md} has the reasons.
 *
 * <p>If the application's own filter, such as a {@code filterFunction}, is not resettable and has no persistent filter beside it, a stop
 * can't give files back. So it lets a download go on, and asks the filter again about each listed file. If the filter now rejects one, the
 * stop handles the listed files itself. A streaming source then logs what is left, but does not keep it.
 *
 * <p>The stop ignores the poller's delay and executor. It handles items until one fails or half the grace has passed, and gives files back
 * until 90 % has passed. After a lost key it does neither, because the filter's store may be down. For the same reason, it then lets a
 * download with a persistent filter go on. A flow or role that passes messages to other threads handles no items during its stop.
 */
@NullMarked
package dev.highlander.spring.internal.messaging.pollers.sources;

import org.jspecify.annotations.NullMarked;
