/**
 * The judge of the drills. It reads the lines that processes wrote, finds overlaps and takeovers, and reports them. It starts no
 * process and asks no lock service, so the benchmark uses it for other libraries too.
 */
@NullMarked
package dev.highlander.drills.judge;

import org.jspecify.annotations.NullMarked;
