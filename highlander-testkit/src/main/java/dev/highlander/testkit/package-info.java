/**
 * Tools for tests. {@link dev.highlander.testkit.LocksContract} tests a lock service.
 * {@link dev.highlander.testkit.FakeLocks} and {@link dev.highlander.testkit.ManualTime} test an application, and
 * {@link dev.highlander.testkit.HighlanderTest} sets both up for JUnit.
 */
@NullMarked
package dev.highlander.testkit;

import org.jspecify.annotations.NullMarked;
