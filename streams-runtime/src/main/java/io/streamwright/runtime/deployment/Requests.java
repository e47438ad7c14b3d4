package io.streamwright.runtime.deployment;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.Joiner;
import com.google.common.base.Splitter;
import com.google.common.collect.ImmutableSet;
import com.google.common.collect.ImmutableTable;
import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import io.streamwright.log.LogRecord;
import io.streamwright.log.LogTopics;
import io.streamwright.log.TransactionalWriter;
import io.streamwright.task.input.Cut;
import java.net.URLDecoder;
import java.net.URLEncoder;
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
 *       A cut has a second line: {@code SHADOW WAS_DRAINED}, and then {@code STORE PARTITION TIME_MS} for each floor.
 *   <li>{@code role} is {@code live}, or {@code retired SUCCESSOR TABLE...} with the outputs that the switch corrects.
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
    private static final String ROLE = "role";
    private static final String LIVE = "live";
    private static final String RETIRED = "retired";

    private Requests() {}

    /** The stages of a savepoint. Their names are stored. */
    public enum Stage {
        ANNOUNCED,
        PAUSED,
        ENDED
    }

    /** A drain. {@link io.streamwright.task.input.InputLimits} explains the ends. */
    public record Drain(long id, Map<TopicPartition, Long> endOffsets, Set<String> intermediate, Optional<Cut> cut) {}

    /** The end of an application whose shadow takes over. */
    public record Retirement(String successor, Set<String> correctedTables) {
        public String explain(String applicationId) {
            return "application " + applicationId + " is retired, and " + successor
                    + " has its outputs. Remove its instances. To go back to its code, run that under a new application.id with shadow.of="
                    + successor + ", and switch again";
        }
    }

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
        return Joiner.on(' ').join(fields)
                + drain.cut().map(cut -> "\n" + textOf(cut)).orElse("");
    }

    private static String textOf(Cut cut) {
        List<Object> fields = new ArrayList<>(List.of(cut.shadow(), cut.wasDrained()));
        cut.floors()
                .cellSet()
                .forEach(floor -> fields.addAll(
                        List.of(URLEncoder.encode(floor.getColumnKey(), UTF_8), floor.getRowKey(), floor.getValue())));
        return Joiner.on(' ').join(fields);
    }

    private static Cut cutIn(String line) {
        List<String> fields = Splitter.on(' ').splitToList(line);
        ImmutableTable.Builder<Integer, String, Long> floors = ImmutableTable.builder();
        Lists.partition(fields.subList(2, fields.size()), 3)
                .forEach(floor -> floors.put(
                        Integer.valueOf(floor.get(1)),
                        URLDecoder.decode(floor.get(0), UTF_8),
                        Long.valueOf(floor.get(2))));
        return new Cut(fields.get(0), Boolean.parseBoolean(fields.get(1)), floors.build());
    }

    public static void retire(TransactionalWriter writer, String applicationId, Retirement retirement) {
        DeploymentTopic.putEntry(
                writer,
                applicationId,
                ROLE,
                String.join(
                        " ", Iterables.concat(List.of(RETIRED, retirement.successor()), retirement.correctedTables())));
    }

    public static void makeLive(TransactionalWriter writer, String applicationId) {
        DeploymentTopic.putEntry(writer, applicationId, ROLE, LIVE);
    }

    static boolean isLive(LogRecord entry) {
        return DeploymentTopic.isEntry(entry, ROLE) && fieldsOf(entry).get(0).equals(LIVE);
    }

    static Optional<Retirement> retirementIn(LogRecord entry) {
        List<String> fields = fieldsOf(entry);
        return DeploymentTopic.isEntry(entry, ROLE) && fields.get(0).equals(RETIRED)
                ? Optional.of(new Retirement(fields.get(1), ImmutableSet.copyOf(fields.subList(2, fields.size()))))
                : Optional.empty();
    }

    public static boolean includes(LogRecord entry) {
        return isAboutPause(entry) || isAboutDrain(entry) || DeploymentTopic.isEntry(entry, ROLE);
    }

    public static boolean isAboutPause(LogRecord entry) {
        return DeploymentTopic.isEntry(entry, PAUSE);
    }

    public static boolean isAboutDrain(LogRecord entry) {
        return DeploymentTopic.isEntry(entry, DRAIN);
    }

    public static boolean isAboutReplays(LogRecord entry) {
        return fieldsOf(entry).equals(List.of(REPLAYS));
    }

    /** A command that has died leaves its last stage behind, so an old one counts as ended. */
    public static Stage stageIn(LogRecord entry, long nowMs) {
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
                ImmutableSet.copyOf(Splitter.on(',').omitEmptyStrings().split(fields.get(2))),
                linesOf(entry).stream().skip(1).findFirst().map(Requests::cutIn)));
    }

    private static List<String> fieldsOf(LogRecord entry) {
        return Splitter.on(' ').splitToList(linesOf(entry).get(0));
    }

    private static List<String> linesOf(LogRecord entry) {
        return Splitter.on('\n').splitToList(new String(Objects.requireNonNullElse(entry.value(), new byte[0]), UTF_8));
    }
}
