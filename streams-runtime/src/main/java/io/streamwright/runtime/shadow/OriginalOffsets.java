package io.streamwright.runtime.shadow;

import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.streamwright.assign.TaskLayout;
import io.streamwright.assign.TaskSpec;
import io.streamwright.log.LogTopics;
import io.streamwright.loop.Signal;
import io.streamwright.task.input.InputLimits;
import io.streamwright.topology.SinkDefinition;
import io.streamwright.transaction.committer.Loops;
import io.streamwright.transaction.committer.SteppedLoop;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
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
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Limits the input of a shadow's instance to the offsets that its original has committed.
 *
 * <p>While the original moves, a join behind a repartition waits for its table as usual, since the limits will rise. Only when the
 * original rests with empty repartition topics is it known to have joined without the rows beyond them. The shadow may then do so too.
 *
 * <p>Confined to its thread, except where noted.
 */
public final class OriginalOffsets implements SteppedLoop {
    private static final Logger LOG = LoggerFactory.getLogger(OriginalOffsets.class);
    private static final long INTERVAL_MS = 100;
    private static final long RETRY_MS = 1_000;
    private static final long REST_MS = 1_000;
    private static final long WARNING_INTERVAL_MS = 60_000;

    private final LogTopics topics;
    private final String original;
    private final String shadow;
    private final Predicate<String> isLimited;
    private final Supplier<TaskLayout> layout;
    private final Consumer<InputLimits> onChange;

    private volatile BooleanSupplier isLive = () -> false;
    private Map<TopicPartition, Long> committed = Map.of();
    private Map<TopicPartition, Long> published = Map.of();

    /** Looked up once each time that the original rests. */
    private @Nullable Set<TopicPartition> uncommitted;

    private long movedMs = Long.MAX_VALUE;
    private long warnAtMs = AT_ONCE;

    OriginalOffsets(
            LogTopics topics,
            String original,
            String shadow,
            Predicate<String> isLimited,
            Supplier<TaskLayout> layout,
            Consumer<InputLimits> onChange) {
        this.topics = topics;
        this.original = original;
        this.shadow = shadow;
        this.isLimited = isLimited;
        this.layout = layout;
        this.onChange = onChange;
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
            follow(nowMs);
            return nowMs + INTERVAL_MS;
        } catch (RuntimeException failure) { // also that of a log which is closed meanwhile
            movedMs = nowMs + RETRY_MS; // nothing shows that the original rests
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
        // Read first, so that the records below these ends derive from input below the offsets.
        Map<TopicPartition, Long> joinable = movedMs <= nowMs - REST_MS ? endsOfJoinedStreams() : Map.of();
        Map<TopicPartition, Long> latest = lookUp();
        Map<TopicPartition, Long> ends = new HashMap<>();
        if (latest.equals(committed)) {
            ends.putAll(joinable);
        } else {
            committed = latest;
            uncommitted = null;
            movedMs = nowMs;
        }
        inputsOf(any -> true)
                .filter(input -> isLimited.test(input.topic()))
                .forEach(input -> ends.put(input, latest.getOrDefault(input, 0L)));
        if (!ends.equals(published)) {
            published = ends;
            publish();
        }
    }

    /** Returns nothing if the original has records underway. */
    private Map<TopicPartition, Long> endsOfJoinedStreams() {
        List<TopicPartition> joined = inputsOf(
                        task -> task.subTopology().tableJoins().waitsForUpstream()
                                || task.inputs().keySet().stream().anyMatch(input -> isLimited.test(input.topic())))
                .filter(input -> !isLimited.test(input.topic()))
                .toList();

        // The last transaction marker may stay uncommitted.
        return !joined.isEmpty()
                        && topics.endOffsets(repartitionsOfOriginal()).entrySet().stream()
                                .allMatch(end -> end.getValue() <= committed.getOrDefault(end.getKey(), 0L) + 1)
                ? topics.endOffsets(joined)
                : Map.of();
    }

    /** Includes the counterparts of the shadow's own, since their readers may not have committed yet. */
    private Set<TopicPartition> repartitionsOfOriginal() {
        return Stream.concat(
                        committed.keySet().stream().filter(OriginalOffsets::isRepartition),
                        uncommittedCounterparts().stream())
                .collect(Collectors.toSet());
    }

    private Set<TopicPartition> uncommittedCounterparts() {
        if (uncommitted == null) {
            Set<String> names = inputsOf(any -> true)
                    .filter(input -> isRepartition(input) && input.topic().startsWith(shadow + "-"))
                    .map(input ->
                            new TopicPartition(original + input.topic().substring(shadow.length()), input.partition()))
                    .filter(input -> !committed.containsKey(input))
                    .map(TopicPartition::topic)
                    .collect(Collectors.toSet());
            // The list of names has only the topics that the shadow's user may describe.
            Map<String, Integer> counts =
                    names.isEmpty() ? Map.of() : topics.partitionCounts(Sets.intersection(names, topics.names()));
            uncommitted = counts.entrySet().stream()
                    .flatMap(topic -> IntStream.range(0, topic.getValue())
                            .mapToObj(number -> new TopicPartition(topic.getKey(), number)))
                    .collect(Collectors.toSet());
        }
        return uncommitted;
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
        onChange.accept(new InputLimits(isLimited, published, Set.of(), OptionalLong.empty(), Optional.empty()));
    }

    @Override
    public void reset(RuntimeException cause) {}
}
