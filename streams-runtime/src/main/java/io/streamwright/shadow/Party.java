package io.streamwright.shadow;

import com.google.common.base.Suppliers;
import com.google.common.collect.Maps;
import io.streamwright.StreamsConfig;
import io.streamwright.change.command.ApplicationLog;
import io.streamwright.change.command.CommandTime;
import io.streamwright.change.command.DrainRun;
import io.streamwright.change.command.RunningInstances;
import io.streamwright.change.deploy.AcceptedChanges;
import io.streamwright.control.Cut;
import io.streamwright.control.Deployment;
import io.streamwright.control.Entry;
import io.streamwright.control.Requests;
import io.streamwright.control.topic.DeploymentImage;
import io.streamwright.control.topic.DeploymentTopic;
import io.streamwright.log.client.LogAdmin;
import io.streamwright.log.client.LogProvider;
import io.streamwright.loop.Nonces;
import io.streamwright.replay.DeadLetterQueue;
import io.streamwright.task.input.CommittedTime;
import io.streamwright.task.input.OffsetValues;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicPartition;

/** A switch's link to one of its two applications. Confined to one thread. */
final class Party implements AutoCloseable {
    private static final long POLL_MS = 100;

    final ApplicationLog application;
    final RunningInstances instances;
    final Optional<String> deadLetterTopic;

    private final StreamsConfig settings;
    private final LogProvider logs;
    private final CommandTime time;
    private final long timeoutMs;
    private final Supplier<DrainRun> drain;

    Party(
            ApplicationLog application,
            StreamsConfig settings,
            LogProvider logs,
            CommandTime time,
            long timeoutMs,
            Consumer<String> progress) {
        this.application = application;
        this.instances = new RunningInstances(application, time, settings.topicSettings());
        this.deadLetterTopic = Optional.ofNullable(settings.deadLetterQueueTopic());
        this.settings = settings;
        this.logs = logs;
        this.time = time;
        this.timeoutMs = timeoutMs;
        this.drain = Suppliers.memoize(() -> new DrainRun(application, instances, time, progress));
    }

    String id() {
        return application.id();
    }

    LogAdmin topics() {
        return application.log().topics();
    }

    DeploymentImage readImage() {
        return application.readImage();
    }

    /** Returns an upper bound for the number of records in a topic; 0 if it is missing. */
    long sizeOf(String topic) {
        Set<TopicPartition> partitions = application.partitionsOf(Set.of(topic));
        return sum(topics().endOffsets(partitions)) - sum(topics().startOffsets(partitions));
    }

    boolean isUnwritten(String topic) {
        return sum(topics().endOffsets(application.partitionsOf(Set.of(topic)))) == 0;
    }

    private static long sum(Map<TopicPartition, Long> offsets) {
        return offsets.values().stream().mapToLong(Long::longValue).sum();
    }

    /** Returns the values that the drained tasks have committed under a name, by input. */
    Map<TopicPartition, Long> reported(String name) {
        return Map.copyOf(Maps.filterValues(
                Maps.transformValues(
                        drain().offsets(),
                        offset ->
                                CommittedTime.decode(offset.metadata()).saved().get(name)),
                value -> value != OffsetValues.NONE));
    }

    /** Returns whether the settings exempt an output from corrections. */
    boolean sparesOutput(String topic) {
        return AcceptedChanges.of(settings).has(AcceptedChanges.Kind.OUTPUT, topic);
    }

    DeadLetterQueue deadLettersIn(String topic) {
        return deadLetters(id(), topic, settings, logs);
    }

    /** Takes the settings of a user, which may be those of the other side. */
    static DeadLetterQueue deadLetters(String id, String topic, StreamsConfig settings, LogProvider logs) {
        Map<String, Object> own = new HashMap<>(settings.originals());
        own.put(StreamsConfig.APPLICATION_ID_CONFIG, id);
        own.put(StreamsConfig.ERRORS_DEAD_LETTER_QUEUE_TOPIC_NAME_CONFIG, topic);
        own.remove(StreamsConfig.SHADOW_OF_CONFIG);
        return DeadLetterQueue.of(own, logs).withProgress(_ -> {});
    }

    /** Fences other commands, and returns all that they have asked for. */
    DeploymentImage claim() {
        var _ = instances.writer();
        settledEnds(Set.of(DeploymentTopic.nameFor(id())));
        return readImage();
    }

    /** Returns the present ends of some topics, once no transaction is open below them. */
    Map<TopicPartition, Long> settledEnds(Set<String> names) {
        Map<TopicPartition, Long> ends = topics().endOffsets(application.partitionsOf(names));
        await(ends, () -> topics().stableOffsets(ends.keySet()), "a transaction is still open");
        return ends;
    }

    /** Waits until some offsets have reached their targets. */
    void await(Map<TopicPartition, Long> targets, Supplier<Map<TopicPartition, Long>> offsets, String obstacle) {
        long startMs = time.monotonicMs();
        while (true) {
            Map<TopicPartition, Long> now = offsets.get();
            Set<TopicPartition> behind = Maps.filterEntries(
                            targets, target -> now.getOrDefault(target.getKey(), 0L) < target.getValue())
                    .keySet();
            if (behind.isEmpty()) {
                return;
            }
            if (time.monotonicMs() - startMs >= timeoutMs) {
                throw new SwitchException("after " + timeoutMs / 1_000 + " s, " + obstacle + " in "
                        + RunningInstances.list(behind) + ". Try again later, or allow more time with --timeout");
            }
            time.sleepMs(POLL_MS);
        }
    }

    boolean isRunning() {
        return application.isRunning();
    }

    DrainRun drain() {
        return drain.get();
    }

    /** Returns when all tasks have confirmed the cut, and have no work left before it. */
    void stopAt(Cut cut, Map<TopicPartition, Long> ends) {
        drain().cutAt(cut, ends);
        drain().obstacleAfter(timeoutMs).ifPresent(obstacle -> {
            throw new SwitchException("application " + id() + " was not drained: " + obstacle);
        });
    }

    /** Like {@link #stopAt}, and returns the times of the operators of some stores. */
    ReportedTimes timesAt(Cut cut, Map<TopicPartition, Long> ends, Deployment recorded) {
        var times = new ReportedTimes(id(), recorded);
        do {
            stopAt(cut, ends);
        } while (times.add(drain().offsets()));
        return times;
    }

    /** Ends a cut, if there is one. It commits in any case, and so fails if another command has begun. */
    void release(Optional<Cut> cut) {
        List<Entry> entries = new ArrayList<>();
        entries.add(new Entry.Pause(Requests.Stage.ENDED, time.clock().nowMs()));
        cut.ifPresent(ended -> entries.add(
                ended.wasDrained()
                        ? new Entry.Drain(Nonces.next(), Map.of(), Set.of(), Optional.empty())
                        : new Entry.Resume()));
        instances.commit(entries);
    }

    @Override
    public void close() {
        instances.close();
    }
}
