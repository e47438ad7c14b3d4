package io.streamwright.benchmarks.trial;

import io.streamwright.benchmarks.data.FailureKind;
import io.streamwright.benchmarks.data.Input;
import io.streamwright.benchmarks.data.Nexmark;
import io.streamwright.log.TopicReader;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/**
 * One run of one engine, as the driver describes it to the measured JVM.
 *
 * @param id the application id, which also prefixes the topics that the trial writes
 * @param brokerPid 0 on the embedded log
 * @param settings override the engine's settings
 * @param seconds the length of the measurement
 */
public record Trial(
        String id,
        Engine engine,
        Mode mode,
        Input input,
        String address,
        String inputTopic,
        Path directory,
        long brokerPid,
        Map<String, String> settings,
        int seconds) {
    public String secondInputTopic() {
        return inputTopic + "-second";
    }

    public String thirdInputTopic() {
        return inputTopic + "-third";
    }

    /** Returns the topics that the pipeline reads. */
    public List<String> inputTopics() {
        return switch (input.pipeline()) {
            case CDC -> List.of(inputTopic, secondInputTopic(), thirdInputTopic());
            case JOIN, JSON -> List.of(inputTopic, secondInputTopic());
            default -> List.of(inputTopic);
        };
    }

    /** Returns the repartition topic of plain clients, which the driver creates. */
    public String plainRepartitionTopic() {
        return id + "-repartition";
    }

    public String plainChangelogTopic() {
        return id + "-changelog";
    }

    public String outputTopic() {
        return id + "-output";
    }

    public String copyTopic() {
        return id + "-copy";
    }

    public FailureKind failureKind() {
        return FailureKind.valueOf(settings.getOrDefault(EngineSettings.FAILURE_KIND, FailureKind.NONE.name()));
    }

    /** Returns whether user code fails a task on purpose. */
    public boolean failsTasks() {
        return mode == Mode.RECOVERY || failureKind() == FailureKind.TASK;
    }

    public Duration warmUp() {
        return Duration.ofSeconds(2L * seconds);
    }

    /** Returns the grace of the windows of Nexmark. */
    public Duration grace() {
        return mode == Mode.BACKLOG ? Nexmark.graceOfBacklog(input.records()) : Nexmark.GRACE;
    }

    public Path resultFile() {
        return directory.resolve("result.json");
    }

    /** Returns the same job under another application id. */
    public Trial rehearsal() {
        return new Trial(
                id + "-rehearsal", engine, mode, input, address, inputTopic, directory, brokerPid, settings, seconds);
    }

    public TopicReader<byte[], byte[]> openOutput() {
        return TopicReader.open(address, outputTopic(), new ByteArrayDeserializer(), new ByteArrayDeserializer());
    }

    /** How a trial is measured. */
    public enum Mode {
        /** Warms up on a backlog, then measures for a fixed time or until the backlog ends. */
        STEADY,
        /** Measures the whole input, without warm-up. */
        WHOLE,
        /** Warms up under another application id, then measures the whole input. */
        REHEARSED,
        /** Like {@link #STEADY}, for a query of Nexmark, which has several stages. See {@link SustainedRun}. */
        SUSTAINED,
        /** Works off the whole input in a new JVM, until the driver has seen the last result. The driver measures. */
        BACKLOG,
        /** Warms up on a backlog, then measures with and without requests to the inspector. */
        INSPECTED,
        /** Warms up on a backlog, then measures while user code fails, with logging off. See {@link FailureCost}. */
        FAILING,
        /** Feeds the input at a fixed rate and measures when its results become visible. */
        LATENCY,
        /** Runs until the driver, which feeds and reads, asks for the {@link Footprint}. */
        DRIVEN,
        /** Runs until killed; user code throws once, shortly after the state is full. The driver feeds and measures. */
        RECOVERY;

        /** Returns whether an engine works as fast as it can, so that it should use all cores and may trade latency for that. */
        public boolean measuresThroughput() {
            return hasBacklog() && this != FAILING && this != INSPECTED;
        }

        public boolean hasBacklog() {
            return this != LATENCY && this != DRIVEN && this != RECOVERY;
        }
    }
}
