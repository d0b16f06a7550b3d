/**
 * Hands over the files and mails that a source has fetched and not yet sent. {@code Sources} is the only way into this package.
 *
 * <p>This code depends on private members of Spring Integration, so it does not grow. If you find another setup that can lose an item, add
 * a warning that names the safe recipe. {@code docs/adr/0030-private-members-of-spring.md} has the reasons.
 */
@NullMarked
package dev.highlander.spring.internal.messaging.pollers.sources;

import org.jspecify.annotations.NullMarked;
