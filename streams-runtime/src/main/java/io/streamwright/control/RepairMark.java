package io.streamwright.control;

import io.streamwright.errors.IncompatibleDeploymentException;
import io.streamwright.log.client.LogAdmin;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/**
 * Says that a restore, rescale or reset has begun and not finished, so that the application has only part of its state.
 *
 * <p>One transaction puts it in two places. Every instance may read the metadata of its input offsets, whatever its ACLs. The
 * deployment topic outlasts those offsets. Release d1334c59 created an empty topic instead.
 *
 * @param savepointMs when the savepoint that is being written was created; 0 for a reset, or if unknown
 */
public record RepairMark(Command command, long savepointMs) {
    private static final Pattern TEXT =
            Pattern.compile("^unfinished=(RESTORE|RESCALE|RESET|PARTIAL_RESET) (\\d{1,18});");

    /** The names of the constants are stored. */
    public enum Command {
        RESTORE,
        RESCALE,
        RESET,
        PARTIAL_RESET
    }

    public static Optional<RepairMark> find(LogAdmin topics, String applicationId, Deployment deployment) {
        return find(() -> topics.lastCommittedOffsets(applicationId), topics::names, applicationId, deployment);
    }

    private static Optional<RepairMark> find(
            Supplier<Map<TopicPartition, OffsetAndMetadata>> committed,
            Supplier<Set<String>> topics,
            String applicationId,
            Deployment deployment) {
        return deployment
                .mark()
                .or(() -> committed.get().values().stream()
                        .flatMap(offset -> parse(offset.metadata()).stream())
                        .findAny())
                .or(() -> topics.get().contains(formerTopicOf(applicationId))
                        ? Optional.of(new RepairMark(Command.RESTORE, 0))
                        : Optional.empty());
    }

    /** Throws an {@link IncompatibleDeploymentException} if there is a mark. */
    public static void refuseStart(LogAdmin topics, String applicationId, Deployment deployment) {
        refuseStart(() -> topics.lastCommittedOffsets(applicationId), topics::names, applicationId, deployment);
    }

    /** The same for a caller that needs the application's last offsets and the list of topics too. */
    public static void refuseStart(
            Supplier<Map<TopicPartition, OffsetAndMetadata>> committed,
            Supplier<Set<String>> topics,
            String applicationId,
            Deployment deployment) {
        Optional<RepairMark> mark = find(committed, topics, applicationId, deployment);
        if (mark.isPresent()) {
            throw new IncompatibleDeploymentException(mark.get().explain(applicationId));
        }
    }

    /** Returns the topic that was the mark of release d1334c59. */
    public static String formerTopicOf(String applicationId) {
        return applicationId + "-streamwright-restoring-repartition";
    }

    /** Returns the mark with which a text begins. */
    public static Optional<RepairMark> parse(String text) {
        return TEXT.matcher(text)
                .results()
                .findFirst()
                .map(found -> new RepairMark(Command.valueOf(found.group(1)), Long.parseLong(found.group(2))));
    }

    public static String removeFrom(String metadata) {
        return TEXT.matcher(metadata).replaceFirst("");
    }

    public boolean isOfReset() {
        return command == Command.RESET || command == Command.PARTIAL_RESET;
    }

    public String toText() {
        return "unfinished=" + command + " " + savepointMs + ";";
    }

    public String explain(String applicationId) {
        return "application " + applicationId + " has only part of its state, because "
                + (isOfReset() ? "a reset" : "a rescale or the restore of a savepoint")
                + " has not finished. If it was interrupted, run it again";
    }
}
