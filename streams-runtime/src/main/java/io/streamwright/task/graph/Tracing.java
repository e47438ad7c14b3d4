package io.streamwright.task.graph;

import io.streamwright.settings.ClassLoading;
import io.streamwright.topology.Tracer;
import java.util.Map;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * What the traced tasks of an instance share. Thread-safe.
 *
 * @param heldSpans the number of spans that wait for the end of a transaction
 */
public record Tracing(Tracer tracer, AtomicInteger heldSpans) {
    /** Asks the tracing module for a tracer; empty if there is no such module, or tracing is off. */
    public static Optional<Tracing> load(String applicationId, Map<String, Object> configs) {
        return ServiceLoader.load(Tracer.Provider.class, ClassLoading.currentLoader())
                .findFirst()
                .flatMap(provider -> provider.create(applicationId, configs))
                .map(tracer -> new Tracing(tracer, new AtomicInteger()));
    }
}
