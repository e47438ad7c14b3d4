package io.streamwright.testing.oracle;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import io.streamwright.StreamsConfig;
import io.streamwright.log.simulated.Timeline;
import io.streamwright.testing.LogCall;
import io.streamwright.testing.TestRecord;
import io.streamwright.testing.TopologyTestDriver;
import io.streamwright.testing.oracle.Batch.Event;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.serialization.LongDeserializer;
import org.apache.kafka.common.serialization.LongSerializer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** Runs a generated topology in the test driver, with interruptions. */
final class DriverRun implements AutoCloseable {
    /** Longer than the backoffs after all interruptions of a run. */
    private static final long IDLE_MS = 3_000;

    private final Mode mode;
    private final Choices choices;
    private final RandomTopology generated;
    private final Path directory;
    private final List<Object> history;
    private final TopologyTestDriver driver;
    private final List<TestRecord<String, Long>> output = new ArrayList<>();
    /** It runs ahead of the driver's clock, which must not make partitions idle during the input. */
    private final Timeline ofService = new Timeline();

    private int restarts;

    enum Mode {
        AS_IN_PRODUCTION,
        WITHOUT_IDLE_TIME,
        WITHOUT_WATERMARKS
    }

    DriverRun(Mode mode, Choices choices, RandomTopology generated, Path directory, List<Object> history) {
        this.mode = mode;
        this.choices = choices;
        this.generated = generated;
        this.directory = directory;
        this.history = history;
        Properties settings = generated.settings();
        settings.put(StreamsConfig.STATE_DIR_CONFIG, directory.toString());
        settings.put(StreamsConfig.WATERMARK_IDLE_MS_CONFIG, IDLE_MS);
        Map<String, Integer> partitions = Stream.concat(generated.sources().stream(), Stream.of(Workload.ROWS))
                .collect(Collectors.toMap(
                        topic -> topic, topic -> generated.workload().partitions()));
        generated.service().begin(choices.dice("service"), ofService, () -> restarts);
        generated.database().begin();
        driver = mode == Mode.AS_IN_PRODUCTION
                ? TopologyTestDriver.asInProduction(generated.topology(), settings, Instant.EPOCH, partitions)
                : new TopologyTestDriver(generated.topology(), settings, Instant.EPOCH, partitions);
    }

    /** Pipes and commits the whole workload. */
    void writeInput() throws IOException {
        driver.commitByHand();
        generated.globals().ifPresent(globals -> globals.initial().forEach(row -> pipe(row.topic(), row.event())));
        generated.rows().forEach(row -> pipe(row.topic(), row.event()));
        driver.commit();
        // Without watermarks, a task's own source would run its punctuations ahead of uncommitted repartitioned
        // records.
        int recordsPerCommit = mode == Mode.WITHOUT_WATERMARKS && choices.has(Feature.PUNCTUATIONS)
                ? 1
                : choices.dice("commits").pick(List.of(1, 4, 10, 50));
        for (Workload.Input input : generated.workload().records()) {
            history.add(input);
            ofService.advance(30);
            pipe(input.topic(), input.event());
            String step = input.step() + "!";
            Dice dice = choices.dice(step);
            boolean commits = dice.oneIn(recordsPerCommit);
            if (choices.has(Feature.FAILURES) && dice.oneIn(8) && choices.takes(step)) {
                interrupt(dice.pick(List.of(Interruption.values())));
            }
            if (commits) {
                history.add("commit");
                driver.commit();
            }
        }
        driver.commit();
    }

    private void pipe(String topic, Event event) {
        driver.createInputTopic(topic, new StringSerializer(), new LongSerializer())
                .pipeInput(event.key(), event.value(), event.timestamp());
    }

    private void interrupt(Interruption interruption) throws IOException {
        history.add(interruption);
        switch (interruption) {
            case ABORT -> driver.abort();
            case LOST_COMMIT_RESPONSE ->
                driver.faults().at(LogCall.COMMIT).afterItTookEffect().fail(() -> new TimeoutException("no response"));
            case CRASH, LOST_STATE -> {
                driver.crash();
                if (interruption == Interruption.LOST_STATE) {
                    MoreFiles.deleteDirectoryContents(directory, RecursiveDeleteOption.ALLOW_INSECURE);
                }
                restarts++;
                driver.restart();
            }
        }
    }

    void closeWindows() {
        history.add("ticks");
        for (int number = 1; number <= generated.ticksToClose(); number++) {
            for (Event tick : generated.workload().ticks(number)) {
                generated.sources().forEach(topic -> pipe(topic, tick));
            }
            driver.commit();
        }
        settle();
    }

    /** Lets all calls end and all partitions become idle. */
    void settle() {
        driver.commitEachRecord();
        do {
            while (hasPendingCalls()) {
                generated.service().check();
                ofService.advance(RandomStreams.MAX_BACKOFF.toMillis());
                driver.advanceWallClockTime(RandomStreams.MAX_BACKOFF);
            }
            driver.advanceWallClockTime(Duration.ofMinutes(10));
        } while (hasPendingCalls()); // those of results that waited for idle partitions
        driver.commitByHand();
    }

    private boolean hasPendingCalls() {
        return driver.metrics().values().stream()
                .anyMatch(metric -> metric.metricName().name().equals("pending-calls")
                        && ((Number) metric.metricValue()).longValue() > 0);
    }

    /** Returns all committed output so far. */
    List<TestRecord<String, Long>> output() {
        output.addAll(driver.createOutputTopic(Draft.OUTPUT, new StringDeserializer(), new LongDeserializer())
                .readRecordsToList());
        return List.copyOf(output);
    }

    @Override
    public void close() {
        driver.close();
    }

    private enum Interruption {
        ABORT,
        LOST_COMMIT_RESPONSE,
        CRASH,
        LOST_STATE
    }
}
