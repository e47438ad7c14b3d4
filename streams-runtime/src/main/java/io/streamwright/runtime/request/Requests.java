package io.streamwright.runtime.request;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.Joiner;
import com.google.common.base.Splitter;
import com.google.common.collect.ImmutableSet;
import com.google.common.collect.Lists;
import io.streamwright.log.LogRecord;
import io.streamwright.log.LogTopics;
import io.streamwright.log.TransactionalWriter;
import io.streamwright.runtime.deployment.DeploymentTopic;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;

/**
 * The entries of the history that running instances follow. Each replaces the former one of its name.
 *
 * <ul>
 *   <li>{@code pause} is {@code STAGE TIME_MS}.
 *   <li>{@code drain} is {@code resume}, or {@code drain ID INTERMEDIATE,INTERMEDIATE...} and then {@code TOPIC PARTITION OFFSET} for each end.
 * </ul>
 */
public final class Requests {
    /** The value of the entry that precedes the first replay. */
    public static final String REPLAYS = "replays";

    /** How long an instance pauses unless the request is renewed or withdrawn. */
    public static final long PAUSE_MS = 5_000;

    /** How long an instance expects a pause that was announced. */
    public static final long ANNOUNCEMENT_MS = 600_000;

    private static final String PAUSE = "pause";
    private static final String DRAIN = "drain";
    private static final String RESUME = "resume";

    private Requests() {}

    /** The stages of a savepoint. Their names are stored. */
    public enum Stage {
        ANNOUNCED,
        PAUSED,
        ENDED
    }

    /** A drain. {@link io.streamwright.task.input.InputLimits} explains the ends. */
    public record Drain(long id, Map<TopicPartition, Long> endOffsets, Set<String> intermediate) {}

    /** Returns how often an instance that expects no request looks for one. */
    public static long lookupIntervalMs(LogTopics topics) {
        return topics.areMadeByOthers() ? 11_000 : 250;
    }

    public static void write(TransactionalWriter writer, String applicationId, Stage stage, long nowMs) {
        DeploymentTopic.putEntry(writer, applicationId, PAUSE, stage.name() + " " + nowMs);
    }

    /** Writes a drain, or without one the end of the last. */
    public static void write(TransactionalWriter writer, String applicationId, Optional<Drain> drain) {
        DeploymentTopic.putEntry(
                writer, applicationId, DRAIN, drain.map(Requests::textOf).orElse(RESUME));
    }

    private static String textOf(Drain drain) {
        List<Object> fields = new ArrayList<>(List.of(DRAIN, drain.id(), String.join(",", drain.intermediate())));
        drain.endOffsets().forEach((input, offset) -> fields.addAll(List.of(input.topic(), input.partition(), offset)));
        return Joiner.on(' ').join(fields);
    }

    public static boolean isAboutPause(LogRecord entry) {
        return DeploymentTopic.isEntry(entry, PAUSE);
    }

    public static boolean isAboutDrain(LogRecord entry) {
        return DeploymentTopic.isEntry(entry, DRAIN);
    }

    static boolean isAboutReplays(LogRecord entry) {
        return fieldsOf(entry).equals(List.of(REPLAYS));
    }

    /** A command that has died leaves its last stage behind, so an old one counts as ended. */
    static Stage stageIn(LogRecord entry, long nowMs) {
        List<String> fields = fieldsOf(entry);
        return nowMs - Long.parseLong(fields.get(1)) > ANNOUNCEMENT_MS ? Stage.ENDED : Stage.valueOf(fields.get(0));
    }

    public static Optional<Drain> drainIn(LogRecord entry) {
        List<String> fields = fieldsOf(entry);
        if (!fields.get(0).equals(DRAIN)) {
            return Optional.empty();
        }
        Map<TopicPartition, Long> ends = new HashMap<>();
        Lists.partition(fields.subList(3, fields.size()), 3)
                .forEach(end -> ends.put(
                        new TopicPartition(end.get(0), Integer.parseInt(end.get(1))), Long.parseLong(end.get(2))));
        return Optional.of(new Drain(
                Long.parseLong(fields.get(1)),
                ends,
                ImmutableSet.copyOf(Splitter.on(',').omitEmptyStrings().split(fields.get(2)))));
    }

    private static List<String> fieldsOf(LogRecord entry) {
        return Splitter.on(' ').splitToList(new String(Objects.requireNonNullElse(entry.value(), new byte[0]), UTF_8));
    }
}
