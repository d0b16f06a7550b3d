/**
 * The decisions of one node, without threads, I/O or a clock. {@code TableProtocol} decides, and {@code TableRules} has the rules that
 * safety rests on. {@code proof/spec/table.md} is the specification. Only this module may use the package.
 */
@NullMarked
package dev.highlander.jdbc.internal.protocol;

import org.jspecify.annotations.NullMarked;
