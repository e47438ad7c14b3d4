package io.streamwright.runtime.disk;

import io.streamwright.errors.StreamsException;
import io.streamwright.loop.Causes;
import io.streamwright.processor.TaskId;
import io.streamwright.state.spec.SpecifiedStoreBuilder;
import io.streamwright.state.spec.StoreLocation;
import io.streamwright.store.committed.StoreInvariantException;
import io.streamwright.store.committed.StoreLayout;
import io.streamwright.store.committed.ValueLayout;
import io.streamwright.store.rocksdb.ClosedDatabase;
import io.streamwright.topology.Blueprint;
import io.streamwright.topology.StoreNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds, before any task opens, the local stores whose timestamps or headers a topology would lose. */
public final class DowngradeCheck {
    private static final Logger LOG = LoggerFactory.getLogger(DowngradeCheck.class);

    private DowngradeCheck() {}

    /** Throws the {@link StoreInvariantException} with which the task of such a store would fail. */
    public static void verify(StateDirectory directory, Blueprint topology, String applicationId) {
        Optional<StoreInvariantException> refusal = Optional.empty();
        try {
            refusal = directory.tasks().stream()
                    .flatMap(task -> new ClosedDatabase(task, directory.path().resolve(task.toString()))
                            .refusedDowngrade(storesOf(task, topology, applicationId)).stream())
                    .findFirst();
        } catch (StreamsException e) { // damaged state must stop only an instance that gets its task
            LOG.warn("the formats of local stores are checked only when their tasks open: {}", Causes.message(e));
        }
        if (refusal.isPresent()) {
            throw refusal.get();
        }
    }

    private static List<StoreLayout> storesOf(TaskId task, Blueprint topology, String applicationId) {
        List<StoreLayout> layouts = new ArrayList<>();
        for (StoreNode store : topology.stores().values()) {
            if (store.builder() instanceof SpecifiedStoreBuilder<?> builder
                    && builder.spec().location().equals(Optional.of(StoreLocation.PERSISTENT))
                    && topology.subTopologies().stream()
                            .anyMatch(part -> part.id() == task.subtopology()
                                    && part.stores().contains(store.name()))) {
                layouts.add(new StoreLayout(
                        store.name(),
                        ValueLayout.of(builder.spec()),
                        store.changelog()
                                .map(topic -> new TopicPartition(topic.resolve(applicationId), task.partition())),
                        store.sourceAsChangelog().isEmpty()));
            }
        }
        return layouts;
    }
}
