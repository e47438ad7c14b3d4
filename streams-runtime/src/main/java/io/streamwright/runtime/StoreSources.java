package io.streamwright.runtime;

import io.streamwright.topology.Blueprint;
import java.util.Collection;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Tells the Spring Cloud Stream binder, which asks by reflection, whether an application has a store. */
record StoreSources(Blueprint topology, String applicationId) {
    /** Returns the topics and patterns that a store's tasks read; empty for an unknown or global store. */
    Collection<String> sourceTopicsForStore(String store) {
        return topology.subTopologies().stream()
                .filter(part -> part.stores().contains(store))
                .flatMap(part -> part.sources().stream())
                .flatMap(source -> Stream.concat(
                        source.topics().stream().map(topic -> topic.resolve(applicationId)),
                        source.pattern().map(Pattern::pattern).stream()))
                .toList();
    }
}
