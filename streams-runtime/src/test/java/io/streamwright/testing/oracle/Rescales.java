package io.streamwright.testing.oracle;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Maps;
import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import io.streamwright.StreamsConfig;
import io.streamwright.change.command.Inventory;
import io.streamwright.runtime.SimulatedApp;
import io.streamwright.runtime.SimulatedInstance;
import io.streamwright.savepoint.Rescaling;
import io.streamwright.savepoint.SavepointException;
import io.streamwright.topology.Blueprint;
import io.streamwright.topology.RepartitionTopic;
import io.streamwright.topology.StoreNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/** Rescales a simulated application, and changes its topology as the refusals tell a user to. */
final class Rescales {
    private static final int MAX_STOPS = 20;
    private static final long RUN_MS = 5_000;

    /** The results of closed windows can take several transactions, which go on when the lag is already 0. */
    private static final String ASKS_TO_RUN = "Run the application until it is idle";

    private static final Pattern ASKS_FOR_KEYS = Pattern.compile("store (\\S+) .*Rescaling\\.byKey");

    private final SimulatedApp app;
    private final Path directory;
    private final Blueprint original;

    /** The repartition topics that the generator has given the size of the inputs, so that they can be joined with those. */
    private final Set<String> sized;

    private Blueprint blueprint;

    Rescales(SimulatedApp app, RandomTopology generated, Path directory) {
        this.app = app;
        this.directory = directory;
        this.original = app.blueprint();
        this.blueprint = original;
        this.sized = Maps.filterValues(
                        original.repartitionTopics(),
                        topic -> topic.partitions().orElse(0)
                                == generated.workload().partitions())
                .keySet();
    }

    void deploy() {
        app.deploy(blueprint);
    }

    List<String> stopAndRescale(int count, boolean crashes) throws IOException {
        Blueprint before = blueprint;
        for (int stops = 1; ; stops++) {
            stopAtLagZero(crashes);
            try {
                return rescaleTo(count);
            } catch (SavepointException refusal) {
                if (!refusal.getMessage().endsWith(ASKS_TO_RUN) || stops == MAX_STOPS) {
                    throw refusal;
                }
            }
            blueprint = before;
            deploy();
            app.runFor(RUN_MS);
        }
    }

    private List<String> rescaleTo(int count) throws IOException {
        // The tool cannot know an input that has no offsets, if the application has no deployment record.
        Set<String> known = Inventory.topicsOf(app.committedOffsets().keySet());
        Predicate<String> isKnown = topic -> known.contains(topic) || topic.startsWith(id() + "-");
        growing().stream()
                .filter(isKnown.negate())
                .forEach(topic -> app.cluster().topics().growTo(topic, count));
        Rescaling rescaling = rescaling(count, isKnown);
        follow(count);
        return rescale(rescaling, new HashSet<>());
    }

    /** Converts the keys of only those stores for which a refusal asks, so that a missing refusal gives wrong results. */
    private List<String> rescale(Rescaling rescaling, Set<String> converted) throws IOException {
        String store;
        try {
            return app.savepoints().rescale(rescaling, Files.createDirectories(directory));
        } catch (SavepointException refusal) {
            Matcher asking = ASKS_FOR_KEYS.matcher(refusal.getMessage());
            if (!asking.find() || !converted.add(asking.group(1))) {
                throw refusal;
            }
            store = asking.group(1);
        } finally {
            MoreFiles.deleteRecursively(directory, RecursiveDeleteOption.ALLOW_INSECURE);
        }
        return rescale(rescaling.byKey(store, Registry::withoutId), converted);
    }

    void stopAtLagZero(boolean crashes) {
        for (int stops = 1; !stopsAtLagZero(crashes); stops++) {
            assertThat(stops).as("stops with unread records").isLessThan(MAX_STOPS);
            deploy();
        }
    }

    private String id() {
        return (String) app.setting(StreamsConfig.APPLICATION_ID_CONFIG);
    }

    private List<String> growing() {
        return inputs().map(TopicPartition::topic)
                .filter(topic -> !topic.startsWith(id() + "-") || sized.contains(topic.substring(id().length() + 1)))
                .toList();
    }

    Rescaling rescaling(int count, Predicate<String> topics) {
        Rescaling rescaling =
                Rescaling.to(count).onlyTopics(growing().stream().filter(topics).toList());
        for (StoreNode store : blueprint.stores().values()) {
            rescaling = store.sourceAsChangelog().isPresent() ? rescaling.accepting(store.name()) : rescaling;
            // The results of these timers are repartitioned before any operator needs their keys.
            rescaling = store.name().startsWith("timers-") ? rescaling.inPlace(store.name()) : rescaling;
        }
        return rescaling;
    }

    /** Changes the topology and the disks for the next start. */
    void follow(int count) {
        if (blueprint.stores().values().stream()
                .anyMatch(store -> store.sourceAsChangelog().isPresent())) {
            app.instances().forEach(SimulatedInstance::loseDisk);
        }
        blueprint = withPartitions(count);
    }

    /** A call or a timer can end while the application stops. */
    private boolean stopsAtLagZero(boolean crashes) {
        app.runUntil("the lag is 0", this::hasReadAll);
        app.stop(crashes);
        return hasReadAll();
    }

    private boolean hasReadAll() {
        Map<TopicPartition, OffsetAndMetadata> committed = app.committedOffsets();
        return inputs().map(app.cluster()::partition)
                .allMatch(input -> input.stableOffset() == input.endOffset()
                        && input.read(
                                        committed
                                                .getOrDefault(input.name(), new OffsetAndMetadata(0))
                                                .offset(),
                                        Integer.MAX_VALUE)
                                .records()
                                .isEmpty());
    }

    private Stream<TopicPartition> inputs() {
        return app.tasks().stream().flatMap(task -> task.inputs().keySet().stream());
    }

    private Blueprint withPartitions(int count) {
        return new Blueprint(
                original.subTopologies(),
                original.globals(),
                Maps.transformValues(
                        original.stores(),
                        store -> store.sourceAsChangelog().isEmpty()
                                ? store
                                : new StoreNode(
                                        store.builder().withLoggingEnabled(Map.of()),
                                        store.processors(),
                                        Optional.empty(),
                                        Optional.empty(),
                                        store.content())),
                Maps.transformEntries(
                        original.repartitionTopics(),
                        (name, topic) -> sized.contains(name)
                                ? new RepartitionTopic(topic.topic(), OptionalInt.of(count))
                                : topic),
                original.copartitioned(),
                original.tables());
    }
}
