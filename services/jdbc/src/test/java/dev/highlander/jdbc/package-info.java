@NullMarked
package dev.highlander.jdbc;

import org.jspecify.annotations.NullMarked;
