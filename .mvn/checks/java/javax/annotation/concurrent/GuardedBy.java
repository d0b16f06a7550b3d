package javax.annotation.concurrent;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Names the lock that a thread must hold to use a field or call a method.
 *
 * <p>Error Prone knows this annotation by its full name. The version of a library would stay in our class files, and javac would warn each
 * user who lacks that library. This version leaves no trace there, and the build writes no class file for it.
 */
@Retention(RetentionPolicy.SOURCE)
@Target({ElementType.FIELD, ElementType.METHOD})
public @interface GuardedBy {
    /** The lock: {@code this}, {@code Outer.this}, the name of a field, or {@code itself} for the annotated field. */
    String value();
}
