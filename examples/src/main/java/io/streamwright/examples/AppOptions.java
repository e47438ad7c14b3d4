package io.streamwright.examples;

import io.streamwright.cli.launch.Between;
import io.streamwright.cli.launch.UsageException;
import io.streamwright.log.LogClient;
import io.streamwright.log.TopicSpec;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options of every job that runs an application. */
public final class AppOptions {
    public static final int DEFAULT_WORKERS = 2;
    public static final int MAX_WORKERS = 256;
    public static final int MAX_PARTITIONS = 1024;

    /** The sample data has old timestamps, so default retention would delete it within minutes. */
    private static final Map<String, String> TOPIC_SETTINGS = Map.of("retention.ms", "-1");

    @Option(
            names = "--data",
            paramLabel = "DIR",
            description = "The directory for topics and state (default: data/JOB in the project).")
    Optional<Path> data = Optional.empty();

    @Option(
            names = {"-b", "--bootstrap-server"},
            paramLabel = "HOST:PORT",
            description = "Keep the topics on Kafka, and only the state in the data directory.")
    Optional<String> bootstrapServer = Optional.empty();

    @Option(names = "--partitions", paramLabel = "N", description = "Partitions of each new topic (default: 2).")
    @Between(max = MAX_PARTITIONS)
    Optional<Integer> partitions = Optional.empty();

    @Option(names = "--workers", paramLabel = "N", description = "Processing threads (default: 2).")
    @Between(max = MAX_WORKERS)
    int workers = DEFAULT_WORKERS;

    @Option(names = "--progress-ms", paramLabel = "N", description = "Milliseconds between progress reports.")
    @Between(max = 3_600_000)
    Optional<Long> progressMs = Optional.empty();

    @Mixin
    InspectOptions inspect = new InspectOptions();

    public int workers() {
        return workers;
    }

    public boolean usesKafka() {
        return bootstrapServer.isPresent();
    }

    public Progress progress(Console console) {
        return Progress.of(progressMs.map(Duration::ofMillis), console);
    }

    public Inspection inspection(Console console) {
        return new Inspection(inspect, console);
    }

    /** Returns the job's data directory, creating it if necessary. */
    public DataDirectory dataDirectory(Console console, String job) {
        DataDirectory local = DataDirectory.create(data, console, job);
        return bootstrapServer
                .map(servers -> DataDirectory.onKafka(local.path(), servers))
                .orElse(local);
    }

    /** Creates any missing topics, and returns the number of partitions that each topic has. */
    public int createTopics(LogClient log, List<String> names) {
        Optional<TopicSpec> existing = names.stream()
                .flatMap(name -> log.topics().describe(name).stream())
                .findFirst();
        int count = partitions.or(() -> existing.map(TopicSpec::partitions)).orElse(DEFAULT_WORKERS);
        existing.filter(topic -> topic.partitions() != count).ifPresent(topic -> {
            throw new UsageException("topic " + topic.name() + " has " + topic.partitions() + " partitions, not "
                    + count + "; omit --partitions or choose another --data");
        });
        names.forEach(name -> log.topics().createIfMissing(new TopicSpec(name, count, TOPIC_SETTINGS)));
        return count;
    }
}
