package io.streamwright.testing.oracle;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Maps;
import io.streamwright.change.command.Question;
import io.streamwright.runtime.SimulatedApp;
import io.streamwright.runtime.SimulatedInstance;
import io.streamwright.savepoint.Rescaling;
import io.streamwright.savepoint.SavepointException;
import io.streamwright.topology.Blueprint;
import io.streamwright.topology.RepartitionTopic;
import io.streamwright.topology.StoreNode;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/** Gives a {@link StreamApplication} more partitions, and changes its topology as the refusals tell a user to. */
final class Rescales {
    private static final int MAX_STOPS = 20;
    private static final long RUN_MS = 5_000;

    /** The results of closed windows can take several transactions, which go on when the lag is already 0. */
    private static final String ASKS_TO_RUN = "Run the application until it is idle";

    private final Choices choices;
    private final Application application;
    private final SimulatedApp app;
    /** The input before and after each possible rescale. */
    private final List<Workload> workloads;

    private int done;

    Rescales(Choices choices, Application application, Workload first) {
        this.choices = choices;
        this.application = application;
        this.app = application.app();
        int count = first.partitions() + choices.dice("rescale").between(1, 3);
        workloads = first.isSkewed() || choices.has(Feature.SCHEMA_IDS)
                ? List.of(first, first.withPartitions(2 * first.partitions()))
                : List.of(first, first.withPartitions(count), first.withPartitions(count + 1));
    }

    static boolean asksToRun(RuntimeException refusal) {
        return refusal.getMessage().endsWith(ASKS_TO_RUN);
    }

    List<Workload> workloads() {
        return workloads;
    }

    int partitions() {
        return workloads.get(done).partitions();
    }

    boolean canGrow() {
        return done + 1 < workloads.size();
    }

    boolean hasGrown() {
        return done > 0;
    }

    /** Takes a running application whose producers have stopped, and returns whether the command was done. */
    boolean grow(Blueprint code, Dice dice, Predicate<Rescaling> command) {
        boolean crashes = dice.oneIn(2);
        for (int stops = 1; ; stops++) {
            stopAtLagZero(crashes);
            try {
                return growTo(code, workloads.get(done + 1).partitions(), command);
            } catch (SavepointException refusal) {
                if (!asksToRun(refusal) || stops == MAX_STOPS) {
                    throw refusal;
                }
            }
            application.startIfStopped();
            app.runFor(RUN_MS);
        }
    }

    private boolean growTo(Blueprint code, int count, Predicate<Rescaling> command) {
        Collection<StoreNode> stores = app.blueprint().stores().values();
        Rescaling rescaling = Rescaling.to(count).onlyTopics(growing(sizedIn(code)));
        for (StoreNode store : stores) {
            rescaling = store.sourceAsChangelog().isPresent()
                    ? rescaling.accepting(Question.NO_CHANGELOG.answerFor(store.name()))
                    : rescaling;
            // The results of these timers are repartitioned before any operator needs their keys.
            rescaling = store.name().startsWith("timers-") ? rescaling.inPlace(store.name()) : rescaling;
        }

        if (!command.test(rescaling)) {
            assertThat(Operators.areCareful(choices))
                    .as("a rescale fails only for an ACL, or is undone")
                    .isTrue();
            return false;
        }
        if (stores.stream().anyMatch(store -> store.sourceAsChangelog().isPresent())) {
            app.instances().forEach(SimulatedInstance::loseDisk);
        }
        done++;
        return true;
    }

    private List<String> growing(Set<String> sized) {
        String prefix = app.id() + "-";

        return inputs().map(TopicPartition::topic)
                .filter(topic -> topic.startsWith(prefix)
                        ? sized.contains(topic.substring(prefix.length()))
                        : !topic.equals(Bystanders.INPUT))
                .toList();
    }

    /** A call or a timer can end while the application stops. */
    void stopAtLagZero(boolean crashes) {
        int stops = 0;
        do {
            assertThat(stops++).as("stops with unread records").isLessThan(MAX_STOPS);
            application.startIfStopped();
            app.runUntil("the lag is 0", this::hasReadAll);
            application.stop(crashes);
            application.awaitTransactions();
        } while (!hasReadAll());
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

    /** Returns the version that starts next, for the present partitions. */
    Blueprint adapt(Blueprint original) {
        return hasGrown() ? withPartitions(original, partitions()) : original;
    }

    /** Returns the repartition topics that the generator has given the size of the inputs, so that they can be joined with those. */
    private Set<String> sizedIn(Blueprint original) {
        return Maps.filterValues(
                        original.repartitionTopics(),
                        topic ->
                                topic.partitions().orElse(0) == workloads.get(0).partitions())
                .keySet();
    }

    private Blueprint withPartitions(Blueprint original, int count) {
        Set<String> sized = sizedIn(original);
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
                original.tables(),
                original.keyLookups());
    }
}
