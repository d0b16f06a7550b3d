package kotlinx.coroutines;

/** As that of Kotlin's coroutines, which are not there. */
public interface Job {}
