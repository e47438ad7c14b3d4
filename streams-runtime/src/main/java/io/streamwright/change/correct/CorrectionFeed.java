package io.streamwright.change.correct;

import com.google.common.base.Suppliers;
import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import com.google.common.util.concurrent.MoreExecutors;
import io.streamwright.assign.TaskLayout;
import io.streamwright.assign.TaskSpec;
import io.streamwright.change.fill.AgeLimits;
import io.streamwright.change.fill.Fills;
import io.streamwright.control.Correction;
import io.streamwright.control.Deployment;
import io.streamwright.control.EndCheck;
import io.streamwright.control.Entry;
import io.streamwright.control.topic.DeploymentImage;
import io.streamwright.control.topic.DeploymentTopic;
import io.streamwright.control.topic.DeploymentWriter;
import io.streamwright.log.client.BoundedLookup;
import io.streamwright.log.client.EngineLog;
import io.streamwright.loop.Jitter;
import io.streamwright.processor.TaskId;
import io.streamwright.task.TaskAccess;
import io.streamwright.task.input.CommittedTime;
import io.streamwright.task.input.OffsetValues;
import io.streamwright.topology.Blueprint;
import io.streamwright.topology.SubTopology;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives the recorded corrections to an instance's tasks, until all tasks of the application have sent theirs.
 *
 * <p>Thread-safe: one check for the end runs at a time.
 */
public final class CorrectionFeed {
    private static final Logger LOG = LoggerFactory.getLogger(CorrectionFeed.class);

    private final Map<String, OutputPath> paths;
    private final Supplier<Backlog> backlog;
    private final TaskLayout layout;
    private final DeploymentWriter writer;
    private final EngineLog log;
    private final String applicationId;
    private final EndCheck end = new EndCheck("the corrections");

    // Volatile: set by the threads that read the deployment record.
    private volatile Entry.Corrections current = Entry.Corrections.NONE;

    // Used by one check at a time.
    private long readOffset;

    public CorrectionFeed(Blueprint topology, TaskLayout layout, Fills fills, DeploymentWriter writer) {
        this.layout = layout;
        this.writer = writer;
        this.log = writer.topic().log();
        this.applicationId = writer.topic().applicationId();
        this.paths = OutputPath.allOf(topology, applicationId);
        this.backlog = Suppliers.memoize(() -> new Backlog(
                Maps.filterKeys(paths, current.outputs()::contains).values().stream()
                        .map(OutputPath::sink)
                        .collect(Collectors.toSet()),
                topology,
                layout,
                fills.plan(),
                log.topics(),
                applicationId));
    }

    public Map<String, OutputPath> paths() {
        return paths;
    }

    /** Sets the corrections, before any task opens. They must be recorded, and checked against the topology. */
    public void follow(Entry.Corrections corrections) {
        Sets.difference(corrections.outputs(), current.outputs()).forEach(this::announce);
        current = corrections;
    }

    private void announce(String output) {
        LOG.info(
                "output {} gets corrections once the application has caught up. They {}",
                output,
                Correction.conditions(output));
    }

    /** Returns what gives a new task its parts, if it has any. The tasks take turns to read their keys, since each read has a consumer. */
    public Consumer<TaskAccess> connector(Executor background) {
        Executor reads = MoreExecutors.newSequentialExecutor(background);
        return task -> connect(task, background, reads);
    }

    private void connect(TaskAccess task, Executor background, Executor reads) {
        Entry.Corrections own = current;
        List<Part> parts = partsOf(
                own,
                task.definition().subTopology(),
                task.context().environment().taskId());
        if (!parts.isEmpty()) {
            TaskCorrections.connect(
                    own.id(),
                    parts,
                    task,
                    nowMs -> current.isEmpty() || backlog.get().isProcessed(nowMs, background),
                    (part, offset) -> BoundedLookup.send(reads, () -> read(part, offset)));
        }
    }

    private List<Part> partsOf(Entry.Corrections corrections, SubTopology nodes, TaskId task) {
        List<Part> parts = new ArrayList<>();
        for (Correction correction : corrections.all()) {
            for (String output : correction.outputs()) {
                OutputPath path = Objects.requireNonNull(paths.get(output));
                if (correction.ranges().containsKey(task.partition())
                        && nodes.stores()
                                .containsAll(path.join().isPresent() ? Set.of(correction.store()) : path.stores())) {
                    parts.add(new Part(correction, task.partition(), output, path));
                }
            }
        }
        return parts;
    }

    private KeyBatch read(Part part, long offset) {
        if (current.isEmpty()) {
            return KeyBatch.END;
        }
        return KeyBatch.read(
                        log,
                        part.correction(),
                        part.partition(),
                        offset,
                        part.path().mayOmitKeys())
                .map(keys -> {
                    long maxAgeMs = AgeLimits.maxAgeMs(settingsOf(part.output()));
                    long nowMs = writer.clock().nowMs();
                    return keys.withTimestamps(timestamp -> AgeLimits.accepted(timestamp, maxAgeMs, nowMs));
                })
                .orElseGet(() -> {
                    if (!isRecorded()) {
                        return KeyBatch.END;
                    }
                    Part.leftOut(
                            part.output(),
                            "the former keys of store " + part.correction().store() + " were deleted from topic "
                                    + part.correction().topic());
                    return KeyBatch.LOST;
                });
    }

    /** A shadow may not see its real outputs. */
    private Map<String, String> settingsOf(String output) {
        return log.topics().names().contains(output)
                ? log.topics().effectiveConfig(output).orElse(Map.of())
                : Map.of();
    }

    private boolean isRecorded() {
        return !writer.readSettled().corrections().isEmpty();
    }

    /** Starts a check for the end of the corrections, if there are any. Call it periodically. */
    public void poll(Executor background, Jitter jitter) {
        if (!current.isEmpty()) {
            end.start(background, jitter, this::removeIfSent);
        }
    }

    private void removeIfSent() {
        Entry.Corrections own = current;
        Map<TopicPartition, OffsetAndMetadata> committed = log.topics().lastCommittedOffsets(applicationId);
        if (isSent(own, committed)) {
            Set<String> failed = failedOutputs(own, committed);
            writer.updateIfNeeded(recorded -> recorded.corrections().equals(own)
                    ? recorded.withCorrections(Entry.Corrections.NONE).withOutdatedOutputs(failed)
                    : recorded);
            current = Entry.Corrections.NONE;
            report(own, failed);
            purge(own);
        } else if (DeploymentTopic.highWatermark(log.topics(), applicationId) > readOffset
                && !writer.topic().hasOpenTransaction()) {
            // An instance that has started since the removal erases the progress of its tasks.
            DeploymentImage image = writer.topic().read();
            readOffset = image.offset();
            if (image.deployment().corrections().isEmpty()) {
                current = Entry.Corrections.NONE;
            }
        }
    }

    private void report(Entry.Corrections sent, Set<String> failed) {
        Deployment recorded = writer.topic().read().deployment();
        Set<String> corrected = Sets.difference(sent.outputs(), Sets.union(failed, recorded.outdatedOutputs()));
        if (!corrected.isEmpty()) {
            LOG.info(
                    "application {} has corrected the outputs {} in the keys that a restore or rebuild had changed",
                    applicationId,
                    corrected);
        }
        Sets.difference(sent.outputs(), corrected)
                .forEach(output -> LOG.warn(
                        "application {} has sent its corrections, but {}",
                        applicationId,
                        recorded.warningAbout(output)));
    }

    private boolean isSent(Entry.Corrections own, Map<TopicPartition, OffsetAndMetadata> committed) {
        return layout.tasks().stream()
                .allMatch(task -> TaskCorrections.partsSent(own.id(), progressOf(task, committed))
                        == partsOf(own, task.subTopology(), task.id()).size());
    }

    /** Returns the outputs in which the committed corrections have left keys out. */
    public static Set<String> failedOutputs(Entry.Corrections own, Map<TopicPartition, OffsetAndMetadata> committed) {
        return committed.values().stream()
                .map(offset -> CommittedTime.decode(offset.metadata()).saved())
                .flatMap(saved -> TaskCorrections.failedOutputs(own.id(), own.outputs(), saved).stream())
                .collect(Collectors.toCollection(TreeSet::new));
    }

    static OffsetValues progressOf(TaskSpec task, Map<TopicPartition, OffsetAndMetadata> committed) {
        return OffsetValues.union(Maps.filterKeys(committed, task.inputs()::containsKey).values().stream()
                .map(offset -> CommittedTime.decode(offset.metadata()).saved())
                .toList());
    }

    /** The notes can have keys that were erased. */
    private void purge(Entry.Corrections sent) {
        Map<TopicPartition, Long> ends = new HashMap<>();
        sent.all().stream()
                .filter(correction -> correction.kind() == Correction.Kind.NOTED)
                .forEach(noted -> noted.ranges()
                        .forEach((partition, range) ->
                                ends.merge(noted.keysOf(partition), range.endOffset(), Math::max)));
        try {
            if (!ends.isEmpty() && !isRecorded()) {
                log.topics().deleteRecordsBefore(ends);
            }
        } catch (KafkaException failure) {
            LOG.info(
                    "topic {} keeps the corrected keys, and can be deleted: {}",
                    StaleKey.topicOf(applicationId),
                    failure.toString());
        }
    }
}
