/** Serves the page for {@code highlander page} and for the agent, and decides who may use it. */
@NullMarked
package dev.highlander.cli.page;

import org.jspecify.annotations.NullMarked;
