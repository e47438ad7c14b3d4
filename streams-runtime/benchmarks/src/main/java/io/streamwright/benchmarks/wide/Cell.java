package io.streamwright.benchmarks.wide;

import io.streamwright.benchmarks.trial.EngineSettings;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Properties;

/**
 * One run of one row at one size, as the driver describes it to the measured JVM.
 *
 * @param id the application id, which also prefixes the topics that the cell writes
 * @param baseline whether to run the row's baseline instead of its program
 * @param inputTopics the left topic, and the right one if the backlog has one
 */
public record Cell(
        String id,
        String row,
        boolean baseline,
        Backlog backlog,
        List<String> inputTopics,
        String address,
        long brokerPid,
        Path directory,
        Map<String, String> overrides) {
    public String outputTopic() {
        return id + "-output";
    }

    public Properties settings() {
        Properties settings = EngineSettings.defaults(id, address, directory);
        settings.putAll(overrides);
        return settings;
    }

    /** Returns the file in which the JVM leaves the {@link WideMain.Reply}. */
    public Path replyFile() {
        return directory.resolve("reply.json");
    }
}
