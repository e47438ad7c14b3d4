package io.streamwright.testing.oracle;

import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.streamwright.assign.Subscription;
import io.streamwright.assign.TaskSpec;
import io.streamwright.control.topic.DeploymentTopic;
import io.streamwright.log.simulated.Partition;
import io.streamwright.log.simulated.Transaction;
import io.streamwright.runtime.SimulatedApp;
import io.streamwright.runtime.SimulatedInstance;
import io.streamwright.runtime.Violation;
import io.streamwright.store.NoteStores;
import io.streamwright.store.RowEdits;
import io.streamwright.task.Task;
import io.streamwright.task.input.CommittedTime;
import io.streamwright.task.input.OffsetValues;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/** Checks what the cluster sees of each transaction: it takes effect whole, and moves offsets and watermarks forward. */
final class TransactionAudit {
    static final String ATOMIC = "a task's offsets, store writes and output take effect together";
    static final String MARKERS = "each record has the outcome of its transaction";
    static final String OWNER = "a commit continues the last one of its task";
    static final String OFFSETS = "committed offsets never go back";
    static final String WATERMARKS = "committed watermarks never go back";

    /** A sink's task may still be committing when its database is complete. This is far less than any timeout or repair takes. */
    private static final long COMMIT_IN_FLIGHT_MS = 100;

    /** The manual gives instances about a minute to notice a skipped marker in the deployment topic. */
    private static final long DEPLOYMENT_REPAIR_MS = 70_000;

    private final Predicate<Transaction> isOfTasks;
    private final Map<TopicPartition, Long> offsets = new HashMap<>();
    private final Map<String, Long> watermarks = new HashMap<>();
    private SimulatedApp app;
    private boolean hasEnded;

    TransactionAudit(SimulatedApp app) {
        this(app, transaction -> !isOfReplay(transaction));
    }

    private TransactionAudit(SimulatedApp app, Predicate<Transaction> isOfTasks) {
        this.isOfTasks = isOfTasks;
        app.committedOffsets().forEach((input, offset) -> offsets.put(input, offset.offset()));
        this.app = app;
        app.cluster().beforeEachCommit(this::check);
        app.afterEachStep(() -> {
            if (!hasEnded) {
                checkMarkers();
            }
        });
    }

    /** Begins to check one of several applications on a cluster. */
    static TransactionAudit ofGroup(SimulatedApp app) {
        String id = app.id();
        return new TransactionAudit(app, transaction -> transaction.hasOffsetsOf(id));
    }

    /** A replay belongs to no task. It appends to the history, and then queues its records. */
    private static boolean isOfReplay(Transaction transaction) {
        List<String> topics =
                transaction.partitions().stream().map(TopicPartition::topic).toList();
        return topics.stream().allMatch(topic -> topic.endsWith(Subscription.DEPLOYMENT_TOPIC_SUFFIX))
                || topics.stream().allMatch(topic -> topic.endsWith(Subscription.REPLAYS_TOPIC_SUFFIX));
    }

    private void check(Transaction transaction) {
        if (hasEnded || !isOfTasks.test(transaction)) {
            return;
        }
        List<TaskSpec> tasks = app.tasksIn(transaction);
        Set<TopicPartition> changelogs =
                tasks.stream().flatMap(task -> app.changelogsOf(task).stream()).collect(Collectors.toSet());
        Set<String> sinks =
                tasks.stream().flatMap(task -> app.sinksOf(task).stream()).collect(Collectors.toSet());
        for (TopicPartition written : transaction.partitions()) {
            if (!changelogs.contains(written)
                    && tasks.stream().noneMatch(task -> hasStoreBeside(task, written))
                    && !sinks.contains(written.topic())
                    && !written.equals(app.cluster().offsetsPartition().name())) {
                throw new Violation(ATOMIC, transaction + " writes " + written + " without the offsets of its writer");
            }
        }
        app.instanceOf(transaction.client()).ifPresent(sender -> tasks.forEach(task -> checkStart(sender, task)));
        Map<TopicPartition, OffsetAndMetadata> next = transaction.offsets();
        next.forEach((input, offset) -> {
            if (Database.isSinkTopic(app, input)) { // it follows a database that has forgotten commits
                offsets.put(input, offset.offset());
            } else {
                requireForward(OFFSETS, offsets, input, offset.offset());
            }
        });
        tasks.forEach(task -> checkWatermarks(task, next));
    }

    /** A start adds stores for the edits that a restore has left, and for the notes of aggregations. */
    private boolean hasStoreBeside(TaskSpec task, TopicPartition changelog) {
        return changelog.partition() == task.id().partition()
                && task.subTopology().stores().stream()
                        .flatMap(store -> Stream.of(
                                RowEdits.storeOf(store),
                                NoteStores.Kind.SKIPS.storeOf(store),
                                NoteStores.Kind.CONTRIBUTIONS.storeOf(store)))
                        .anyMatch(store -> changelog.topic().equals(app.id() + "-" + store + "-changelog"));
    }

    private void checkStart(SimulatedInstance sender, TaskSpec spec) {
        Map<TopicPartition, Long> last = Maps.filterKeys(offsets, spec.inputs()::containsKey);
        for (Task task : sender.tasks()) {
            if (task.id().equals(spec.id())
                    && task.isCommitting()
                    && !task.committedOffsets().equals(last)) {
                throw new Violation(
                        OWNER,
                        "task " + task.id() + " on " + sender + " began at " + task.committedOffsets() + ", not "
                                + last);
            }
        }
    }

    /** Times that were packed to fit the metadata are rounded, and are left out. */
    private void checkWatermarks(TaskSpec task, Map<TopicPartition, OffsetAndMetadata> next) {
        OffsetValues saved = OffsetValues.union(Sets.intersection(task.inputs().keySet(), next.keySet()).stream()
                .map(input -> CommittedTime.decode(next.get(input).metadata()).saved())
                .toList());
        for (String topic : app.sinksOf(task)) {
            long timeMs = saved.get("output/" + topic + "/watermark", Long.MIN_VALUE);
            if (timeMs != Long.MIN_VALUE) {
                requireForward(WATERMARKS, watermarks, "task " + task.id() + " in " + topic, timeMs);
            }
        }
    }

    private static <K> void requireForward(String property, Map<K, Long> values, K key, long value) {
        Long before = values.put(key, value);
        if (before != null && value < before) {
            throw new Violation(property, key + " goes from " + before + " to " + value);
        }
    }

    private void checkMarkers() {
        for (Partition partition : app.cluster().partitions()) {
            partition.misjudged().ifPresent(record -> {
                throw new Violation(MARKERS, record);
            });
        }
    }

    /** Goes on with the object that stands for its application after a switch. */
    void follow(SimulatedApp successor) {
        app = successor;
    }

    /** Checks no further commits, so that a tool may change the offsets. */
    void end() {
        hasEnded = true;
    }

    void checkEnd() {
        if (!isStable(DeploymentTopic.partitionOf(app.id()))) {
            app.runFor(DEPLOYMENT_REPAIR_MS);
        }
        Map<Partition, Long> ends = Maps.toMap(app.cluster().partitions(), Partition::endOffset);
        if (ends.entrySet().stream().anyMatch(end -> end.getKey().stableOffset() < end.getValue())) {
            app.runFor(COMMIT_IN_FLIGHT_MS);
        }
        checkMarkers();
        ends.forEach((partition, end) -> {
            if (partition.stableOffset() < end) {
                throw new Violation(MARKERS, partition + " has no marker for offset " + partition.stableOffset());
            }
        });
    }

    private boolean isStable(TopicPartition name) {
        return app.cluster().partitions().stream()
                .filter(partition -> partition.name().equals(name))
                .allMatch(partition -> partition.stableOffset() == partition.endOffset());
    }
}
