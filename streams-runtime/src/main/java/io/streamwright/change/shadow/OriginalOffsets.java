package io.streamwright.change.shadow;

import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.streamwright.assign.TaskLayout;
import io.streamwright.assign.TaskSpec;
import io.streamwright.log.client.LogAdmin;
import io.streamwright.loop.Loops;
import io.streamwright.loop.Signal;
import io.streamwright.loop.SteppedLoop;
import io.streamwright.task.input.InputLimits;
import io.streamwright.topology.ShadowTopics;
import io.streamwright.topology.SinkDefinition;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Limits the input of a shadow's instance to the offsets that its original has committed.
 *
 * <p>A join behind a repartition waits for the rows beyond the limits, until the original is known to have joined the record without
 * them. So this class notes the ends of the shadow's joined topics, waits until the original has taken its backlog of that moment
 * through all its own topics, and then passes those ends on with the limits.
 *
 * <p>Confined to its thread, except where noted.
 */
public final class OriginalOffsets implements SteppedLoop {
    private static final Logger LOG = LoggerFactory.getLogger(OriginalOffsets.class);
    private static final long INTERVAL_MS = 100;
    private static final long RETRY_MS = 1_000;

    /** The time for the original to write the counterparts of records that the shadow has, as after a call. */
    private static final long HEAD_START_MS = 1_000;

    private static final long WARNING_INTERVAL_MS = 60_000;

    private final LogAdmin topics;
    private final String original;
    private final String shadow;
    private final Predicate<String> isLimited;
    private final Supplier<TaskLayout> layout;
    private final Consumer<InputLimits> onChange;
    private final RetirementWatch retirement;

    private volatile BooleanSupplier isLive = () -> false;
    private Map<TopicPartition, Long> committed = Map.of();
    private Map<TopicPartition, Long> published = Map.of();

    private Map<TopicPartition, Long> joinable = Map.of();

    /** The ends that become joinable next, and when they were noted. */
    private Map<TopicPartition, Long> noted = Map.of();

    private long notedMs = Long.MIN_VALUE;

    /** The ends in its own topics that the original must reach next, and how often it has reached such ends since. */
    private Map<TopicPartition, Long> awaited = Map.of();

    private int passes;
    private long warnAtMs = AT_ONCE;

    OriginalOffsets(
            LogAdmin topics,
            String original,
            String shadow,
            Predicate<String> isLimited,
            Supplier<TaskLayout> layout,
            Consumer<InputLimits> onChange,
            RetirementWatch retirement) {
        this.topics = topics;
        this.original = original;
        this.shadow = shadow;
        this.isLimited = isLimited;
        this.layout = layout;
        this.onChange = onChange;
        this.retirement = retirement;
    }

    /** Stops the inputs until their limits are known. Call it before any task opens. */
    public void start(Loops loops, BooleanSupplier isLive) {
        this.isLive = isLive;
        publish();
        loops.start("shadow", this, new Signal());
    }

    /** Lowers the end offsets of inputs to the original's present offsets. Thread-safe. */
    public Map<TopicPartition, Long> readableEnds(Map<TopicPartition, Long> ends) {
        if (isLive.getAsBoolean()) {
            return ends;
        }
        Map<TopicPartition, Long> offsets = lookUp();
        return Maps.transformEntries(
                ends,
                (input, end) -> isLimited.test(input.topic()) ? Math.min(end, offsets.getOrDefault(input, 0L)) : end);
    }

    @Override
    public long step(long nowMs) {
        if (isLive.getAsBoolean()) {
            return NEVER;
        }
        try {
            Map<TopicPartition, Long> before = committed;
            follow(nowMs);
            retirement.step(nowMs, /* hasMoved= */ !committed.equals(before));
            return nowMs + INTERVAL_MS;
        } catch (RuntimeException failure) { // also that of a log which is closed meanwhile

            if (nowMs >= warnAtMs) {
                warnAtMs = nowMs + WARNING_INTERVAL_MS;
                LOG.warn(
                        "the shadow waits, because it cannot look up the offsets of {}: {}",
                        original,
                        failure.toString());
            }
            return nowMs + RETRY_MS;
        }
    }

    private void follow(long nowMs) {
        committed = lookUp();
        if (notedMs <= nowMs - HEAD_START_MS && (noted.equals(joinable) || hasOriginalPassed())) {
            joinable = noted;
            noted = endsOfJoinedStreams();
            notedMs = nowMs;
            awaited = Map.of();
            passes = 0;
        }
        Map<TopicPartition, Long> ends = new HashMap<>(joinable);
        inputsOf(_ -> true)
                .filter(input -> isLimited.test(input.topic()))
                .forEach(input -> ends.put(input, committed.getOrDefault(input, 0L)));
        if (!ends.equals(published)) {
            published = ends;
            publish();
        }
    }

    /** Each pass takes the original's records through at least one more of its topics. */
    private boolean hasOriginalPassed() {
        Map<TopicPartition, Long> ends = topics.endOffsets(ownTopicsOfOriginal());
        // A reset of the original lowers the ends.
        if (!hasReached(Maps.transformEntries(ends, (input, end) -> Math.min(end, awaited.getOrDefault(input, 0L))))) {
            return false;
        }
        awaited = ends;
        return hasReached(awaited)
                || passes++
                        >= awaited.keySet().stream()
                                .map(TopicPartition::topic)
                                .distinct()
                                .count();
    }

    /** The last transaction marker may stay uncommitted. */
    private boolean hasReached(Map<TopicPartition, Long> ends) {
        return ends.entrySet().stream().allMatch(end -> end.getValue() <= committed.getOrDefault(end.getKey(), 0L) + 1);
    }

    private Map<TopicPartition, Long> endsOfJoinedStreams() {
        List<TopicPartition> joined = inputsOf(
                        task -> task.subTopology().tableJoins().waitsForUpstream()
                                || task.inputs().keySet().stream().anyMatch(input -> isLimited.test(input.topic())))
                .filter(input -> !isLimited.test(input.topic()))
                .toList();

        return joined.isEmpty() ? Map.of() : topics.endOffsets(joined);
    }

    /** Includes the counterparts of the shadow's own, since their readers may not have committed yet. */
    private Set<TopicPartition> ownTopicsOfOriginal() {
        Set<String> read = layout.get().inputPartitions(_ -> true).keySet();
        return Stream.concat(
                        committed.keySet().stream()
                                .filter(input -> isRepartition(input)
                                        || read.contains(new ShadowTopics(shadow)
                                                .copyOf(new ShadowTopics(original).declaredName(input.topic())))),
                        uncommittedCounterparts().stream())
                .collect(Collectors.toSet());
    }

    private Set<TopicPartition> uncommittedCounterparts() {

        Set<String> names = inputsOf(_ -> true)
                .filter(input -> isRepartition(input) && input.topic().startsWith(shadow + "-"))
                .map(input ->
                        new TopicPartition(original + input.topic().substring(shadow.length()), input.partition()))
                .filter(input -> !committed.containsKey(input))
                .map(TopicPartition::topic)
                .collect(Collectors.toSet());
        // The list of names has only the topics that the shadow's user may describe.
        Map<String, Integer> counts =
                names.isEmpty() ? Map.of() : topics.partitionCounts(Sets.intersection(names, topics.names()));
        return counts.entrySet().stream()
                .flatMap(topic -> IntStream.range(0, topic.getValue())
                        .mapToObj(number -> new TopicPartition(topic.getKey(), number)))
                .collect(Collectors.toSet());
    }

    private static boolean isRepartition(TopicPartition input) {
        return input.topic().endsWith("-repartition") && !input.topic().endsWith(SinkDefinition.TOPIC_SUFFIX);
    }

    private Stream<TopicPartition> inputsOf(Predicate<TaskSpec> selected) {
        return layout.get().tasks().stream().filter(selected).flatMap(task -> task.inputs().keySet().stream());
    }

    private Map<TopicPartition, Long> lookUp() {
        return Map.copyOf(Maps.transformValues(topics.lastCommittedOffsets(original), OffsetAndMetadata::offset));
    }

    private void publish() {
        onChange.accept(new InputLimits(isLimited, published, Set.of(), false));
    }

    @Override
    public void reset(RuntimeException cause) {
        retirement.reset(cause);
    }
}
