package io.streamwright.examples;

import io.streamwright.log.LogClient;
import io.streamwright.log.TopicSpec;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The topics of a job, all with the same number of partitions. */
public final class Topics {
    /** Matches the default number of workers. */
    private static final int DEFAULT_PARTITIONS = 2;

    private static final int MAX_PARTITIONS = 1024;

    /** The sample data has old timestamps, so default retention would delete it within minutes. */
    private static final Map<String, String> SETTINGS = Map.of("retention.ms", "-1");

    private Topics() {}

    /**
     * Creates any missing topics, and returns the number of partitions per topic.
     *
     * @throws UsageException if {@link Option#PARTITIONS} conflicts with an existing topic
     */
    public static int create(LogClient log, List<String> names, Arguments arguments) {
        Optional<TopicSpec> existing = names.stream()
                .flatMap(name -> log.topics().describe(name).stream())
                .findFirst();
        int partitions = (int) arguments
                .number(Option.PARTITIONS, 1, MAX_PARTITIONS)
                .orElse(existing.map(TopicSpec::partitions).orElse(DEFAULT_PARTITIONS));
        existing.filter(topic -> topic.partitions() != partitions).ifPresent(topic -> {
            throw new UsageException(
                    "topic " + topic.name() + " has " + topic.partitions() + " partitions, not " + partitions
                            + "; leave " + Option.PARTITIONS.name() + " out or choose another " + Option.DATA.name());
        });
        names.stream()
                .filter(name -> log.topics().describe(name).isEmpty())
                .forEach(name -> log.topics().create(new TopicSpec(name, partitions, SETTINGS)));
        return partitions;
    }
}
