package io.streamwright.cli;

import io.streamwright.cli.launch.Between;
import io.streamwright.cli.launch.StandardStreams;
import io.streamwright.cli.launch.UsageException;
import io.streamwright.log.TopicSpec;
import io.streamwright.log.client.EngineLog;
import io.streamwright.log.client.LogAdmin;
import java.io.PrintStream;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Administers topics. */
@Command(name = "topics", header = "Lists, creates, describes, alters and deletes topics.")
final class TopicsCommand {
    private final PrintStream out;

    TopicsCommand(StandardStreams streams) {
        this.out = streams.out();
    }

    @Command(header = "Prints the names of the topics that this user may describe.")
    void list(@Mixin LogOptions options) {
        try (EngineLog log = options.open()) {
            log.topics().names().stream().sorted().forEach(out::println);
        }
    }

    @Command(header = "Creates a topic, and the embedded log if there is none.")
    void create(@Mixin TopicArgument topic, @Mixin LogOptions options, @Mixin Creation creation) {
        TopicSpec spec = new TopicSpec(topic.name(), creation.partitions, creation.config);
        try (EngineLog log = options.openOrCreate()) {
            boolean created = log.topics().createIfMissing(spec);
            if (!created && !creation.ifNotExists) {
                throw new UsageException("topic " + spec.name() + " already exists");
            }
            out.println(created ? "created topic " + spec.name() : "topic " + spec.name() + " already exists");
        }
    }

    @Command(header = "Prints the settings and offsets of a topic.")
    void describe(@Mixin TopicArgument topic, @Mixin LogOptions options) {
        try (EngineLog log = options.open()) {
            LogAdmin topics = log.topics();
            TopicSpec spec = topic.existingIn(topics);
            printSettings(topics, spec);
            List<TopicPartition> partitions = partitionsOf(spec.name(), spec.partitions());
            Map<TopicPartition, Long> starts = topics.startOffsets(partitions);
            Map<TopicPartition, Long> stable = topics.stableOffsets(partitions);
            Map<TopicPartition, Long> ends = topics.endOffsets(partitions);
            Table table = new Table("PARTITION", "START-OFFSET", "STABLE-OFFSET", "END-OFFSET");
            partitions.forEach(partition -> table.add(
                    partition.partition(), starts.get(partition), stable.get(partition), ends.get(partition)));
            table.print(out);
        }
    }

    static List<TopicPartition> partitionsOf(String topic, int count) {
        return IntStream.range(0, count)
                .mapToObj(number -> new TopicPartition(topic, number))
                .toList();
    }

    private void printSettings(LogAdmin topics, TopicSpec spec) {
        out.println("topic " + spec.name() + ", partitions: " + spec.partitions());
        new TreeMap<>(spec.config()).forEach((name, value) -> out.println("  " + name + "=" + value));
        if (spec.config().isEmpty() && topics.ownConfig(spec.name()).isEmpty()) {
            out.println("  its settings are unknown: reading them takes DESCRIBE_CONFIGS");
        }
        Map<String, String> unconfirmed = topics.unconfirmedConfig(spec.name());
        if (!unconfirmed.isEmpty()) {
            out.println("not in effect until 'topics confirm': " + new TreeMap<>(unconfirmed));
        }
    }

    @Command(header = "Changes the settings of a topic.")
    void alter(@Mixin TopicArgument topic, @Mixin LogOptions options, @Mixin Change change) {
        if (change.set.isEmpty() && change.remove.isEmpty()) {
            throw new UsageException("specify --config or --delete-config");
        }
        try (EngineLog log = options.open()) {
            log.topics().alterConfig(topic.existingIn(log.topics()).name(), change.set, change.remove);
            printSettings(log.topics(), topic.existingIn(log.topics()));
        }
    }

    @Command(
            header =
                    "Applies the retention and compaction settings that were stored but are not in effect. This deletes records.")
    void confirm(@Mixin TopicArgument topic, @Mixin LogOptions options) {
        try (EngineLog log = options.open()) {
            log.topics().confirmConfig(topic.existingIn(log.topics()).name());
            printSettings(log.topics(), topic.existingIn(log.topics()));
        }
    }

    @Command(header = "Deletes a topic with its records and committed offsets.")
    void delete(@Mixin TopicArgument topic, @Mixin LogOptions options) {
        try (EngineLog log = options.open()) {
            log.topics().delete(topic.name());
            out.println("deleted topic " + topic.name());
        }
    }

    static final class Creation {
        @Option(names = "--partitions", paramLabel = "N", description = "The number of partitions (default: 1).")
        @Between
        int partitions = 1;

        @Option(names = "--config", paramLabel = "NAME=VALUE", description = "A topic setting. Repeatable.")
        Map<String, String> config = new HashMap<>();

        @Option(names = "--if-not-exists", description = "Succeed without a change if the topic exists.")
        boolean ifNotExists;
    }

    static final class Change {
        @Option(names = "--config", paramLabel = "NAME=VALUE", description = "A setting to change. Repeatable.")
        Map<String, String> set = new HashMap<>();

        @Option(
                names = "--delete-config",
                paramLabel = "NAME",
                description = "A setting to reset to its default. Repeatable.")
        Set<String> remove = new HashSet<>();
    }
}
