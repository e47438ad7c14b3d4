package io.streamwright.cli;

import io.streamwright.StreamsConfig;
import io.streamwright.change.command.ApplicationLog;
import io.streamwright.cli.launch.StandardStreams;
import io.streamwright.cli.launch.UsageException;
import io.streamwright.log.client.EngineLog;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Prints the committed offsets of applications beside the ends of their inputs. */
@Command(
        name = "lag",
        header = "Shows how far applications are behind their input.",
        description =
                "Lists the topics for which a group has committed an offset. Lag counts offsets, which include transaction markers.")
final class LagCommand implements Runnable {
    private final StandardStreams streams;

    @Mixin
    LogOptions options = new LogOptions();

    @Option(
            names = {"--application-id", "--group"},
            paramLabel = "ID",
            description = "The application or group (default: that of --config-file, otherwise all).")
    Optional<String> group = Optional.empty();

    LagCommand(StandardStreams streams) {
        this.streams = streams;
    }

    @Override
    public void run() {
        Optional<String> selected = group.or(
                        () -> Optional.ofNullable(options.settings().getProperty(StreamsConfig.APPLICATION_ID_CONFIG)))
                .map(String::strip);
        try (EngineLog log = options.open()) {

            Table table = new Table("GROUP", "TOPIC", "PARTITION", "COMMITTED", "STABLE-OFFSET", "LAG");
            for (String id : new TreeSet<>(selected.map(Set::of).orElseGet(log.topics()::groupIds))) {
                ApplicationLog application = ApplicationLog.target(id, log).acceptingRetired(selected.isEmpty());
                ApplicationOptions.explaining(() -> application.noteOnRole().ifPresent(streams.err()::println));
                Map<TopicPartition, OffsetAndMetadata> committed = log.topics().lastCommittedOffsets(id);
                if (selected.isPresent() && committed.isEmpty()) {
                    throw new UsageException(id + " has no committed offsets"
                            + (log.topics().listsAllGroups() ? "" : " that this user may see") + "; the groups are "
                            + new TreeSet<>(log.topics().groupIds()));
                }
                if (selected.isPresent() || !isWriterPosition(committed)) {
                    addRows(table, log, id, committed);
                }
            }
            table.print(streams.out());
            if (selected.isEmpty() && !log.topics().listsAllGroups()) {
                streams.err().println("groups and topics that this user may not describe are left out");
            }
        }
    }

    /** A {@code TopicWriter} stores its position as the metadata of offset 0 in partition 0, and reads nothing. */
    private static boolean isWriterPosition(Map<TopicPartition, OffsetAndMetadata> committed) {
        return committed.entrySet().stream()
                .allMatch(entry -> entry.getKey().partition() == 0
                        && entry.getValue().offset() == 0
                        && !entry.getValue().metadata().isEmpty());
    }

    private static void addRows(
            Table table, EngineLog log, String id, Map<TopicPartition, OffsetAndMetadata> committed) {
        List<TopicPartition> partitions = new ArrayList<>();
        new TreeMap<>(log.topics()
                        .partitionCounts(committed.keySet().stream()
                                .map(TopicPartition::topic)
                                .distinct()
                                .toList()))
                .forEach((topic, count) -> partitions.addAll(TopicsCommand.partitionsOf(topic, count)));
        Map<TopicPartition, Long> starts = log.topics().startOffsets(partitions);
        Map<TopicPartition, Long> ends = log.topics().stableOffsets(partitions);
        for (TopicPartition partition : partitions) {
            Optional<Long> offset =
                    Optional.ofNullable(committed.get(partition)).map(OffsetAndMetadata::offset);
            long next = Math.max(offset.orElse(0L), Objects.requireNonNull(starts.get(partition)));
            long end = Objects.requireNonNull(ends.get(partition));
            table.add(id, partition.topic(), partition.partition(), offset.orElse(null), end, Math.max(0, end - next));
        }
    }
}
