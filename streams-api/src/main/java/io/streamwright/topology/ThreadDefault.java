package io.streamwright.topology;

import java.util.Optional;
import java.util.function.Function;
import org.apache.kafka.common.serialization.Serde;
import org.jspecify.annotations.Nullable;

/**
 * The default serde inside an object that all tasks of a topology share. Each thread gets an instance of its own, since a default serde need
 * not be thread-safe.
 *
 * <p>Thread-safe.
 *
 * @param <T> what is used of the serde, such as its serializer
 */
public final class ThreadDefault<T> {
    private final Function<Serde<?>, T> part;

    // Volatile: set by the threads that open tasks, read by all.
    private volatile @Nullable Instances<T> instances;

    public ThreadDefault(Function<Serde<?>, T> part) {
        this.part = part;
    }

    /** Sets the factory of serdes. The threads keep their instances unless it is another one. */
    public void use(SerdeFactory factory) {
        Instances<T> current = instances;
        if (current == null || !current.factory().equals(factory)) {
            instances = new Instances<>(
                    factory,
                    ThreadLocal.withInitial(() ->
                            Optional.<Serde<?>>ofNullable(factory.create()).map(part)));
        }
    }

    /** Returns the calling thread's instance; empty if there is no default. */
    public Optional<T> get() {
        Instances<T> current = instances;
        return current == null ? Optional.empty() : current.byThread().get();
    }

    private record Instances<T>(SerdeFactory factory, ThreadLocal<Optional<T>> byThread) {}
}
