/** Replaces the parts of JGroups that would remember each former member. Only this module may use this package. */
@NullMarked
package dev.highlander.cluster.internal.jgroups;

import org.jspecify.annotations.NullMarked;
