/** The rules about settings that the command and Spring Boot share. This package uses no other part of Highlander. */
@NullMarked
package dev.highlander.internal.settings;

import org.jspecify.annotations.NullMarked;
