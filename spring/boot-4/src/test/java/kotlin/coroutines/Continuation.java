package kotlin.coroutines;

/** Stands in for the type of the last parameter that Kotlin's compiler gives to each {@code suspend fun}. */
public interface Continuation<T> {}
