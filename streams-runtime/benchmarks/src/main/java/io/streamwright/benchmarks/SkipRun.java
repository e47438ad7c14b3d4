package io.streamwright.benchmarks;

import static com.google.common.base.Verify.verify;

import com.google.common.collect.Iterables;
import com.google.common.collect.LinkedListMultimap;
import com.google.common.collect.ListMultimap;
import com.google.common.math.Quantiles;
import io.streamwright.StreamsBuilder;
import io.streamwright.Topology;
import io.streamwright.benchmarks.data.Input;
import io.streamwright.benchmarks.trial.Engine;
import io.streamwright.benchmarks.trial.Trial;
import io.streamwright.cli.launch.Launcher;
import io.streamwright.errors.LogAndContinueProcessingExceptionHandler;
import io.streamwright.examples.Console;
import io.streamwright.kstream.Consumed;
import io.streamwright.kstream.KStream;
import io.streamwright.log.LogClient;
import io.streamwright.log.Logs;
import io.streamwright.log.TopicReader;
import io.streamwright.log.TopicSpec;
import io.streamwright.runtime.StreamsApp;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.serialization.LongDeserializer;
import org.apache.kafka.common.serialization.Serdes;

/**
 * Measures the sum by key while records fail and become dead letters. It runs in this process, and counts committed offsets,
 * since a rewind repeats the calls of user code.
 */
final class SkipRun {
    private static final Case BASELINE = new Case("step", 0, false);
    private static final List<Case> CASES = List.of(
            BASELINE,
            new Case("record", 0, false),
            new Case("record", 10_000, true),
            new Case("record", 100, true),
            new Case("record", 1, true),
            new Case("step", 100, false),
            new Case("record", 100, false),
            new Case("step", 1, false),
            new Case("record", 1, false));

    private final Case failures;
    private final Trial trial;
    private final LogClient log;

    private SkipRun(Case failures, Trial trial, LogClient log) {
        this.failures = failures;
        this.trial = trial;
        this.log = log;
    }

    static void compare(Testbed testbed, Engine engine, Input input, int runs, Console console)
            throws IOException, InterruptedException {
        Launcher.quiet("errors", "off");
        Launcher.quiet("task.fault", "error");
        for (Case warmUp : CASES.subList(0, 3)) {
            run(testbed, engine, input, warmUp);
        }
        ListMultimap<Case, Double> rates = LinkedListMultimap.create();
        for (int run = 0; run < runs; run++) {
            for (Case failures : CASES) {
                rates.put(failures, run(testbed, engine, input, failures));
            }
        }
        console.printLine(
                "%n### skips, %s%n%n| scope | records that fail | records/s | ratio |%n| --- | --- | --: | --: |",
                engine);
        double baseline = Quantiles.median().compute(rates.get(BASELINE));
        rates.asMap().forEach((failures, all) -> {
            double median = Quantiles.median().compute(all);
            console.printLine(
                    "| %s | %s | %,.0f | %.2g |", failures.scope, failures.describe(), median, median / baseline);
        });
    }

    private static double run(Testbed testbed, Engine engine, Input input, Case failures)
            throws IOException, InterruptedException {
        Trial trial = testbed.prepare(engine, Trial.Mode.STEADY, input, Map.of());
        try (LogClient log = Logs.open(trial.address(), Map.of())) {
            var run = new SkipRun(failures, trial, log);
            double rate = run.measure();
            run.check();
            return rate;
        } finally {
            testbed.discard(trial);
        }
    }

    /** Returns the rate between two commits: the first, and the first after the time is over or most input is read. */
    private double measure() throws InterruptedException {
        log.topics().create(new TopicSpec(deadLetters(), 1, Map.of()));
        var settings = new Properties();
        settings.put("application.id", trial.id());
        settings.put("bootstrap.servers", trial.address());
        settings.put("state.dir", trial.directory().resolve("state").toString());
        settings.put("processing.exception.handler", LogAndContinueProcessingExceptionHandler.class);
        settings.put("errors.dead.letter.queue.topic.name", deadLetters());
        settings.put("errors.skip.scope", failures.scope);
        settings.putAll(trial.settings());
        try (var app = new StreamsApp(topology(), settings)) {
            app.start();
            long first = awaitCommitBeyond(0, app);
            long startNanos = System.nanoTime();
            long last = first;
            while (System.nanoTime() - startNanos < TimeUnit.SECONDS.toNanos(trial.seconds())
                    && last < trial.input().records() * 0.9) {
                last = awaitCommitBeyond(last, app);
            }
            return 1e9 * (double) (last - first) / (double) (System.nanoTime() - startNanos);
        }
    }

    private Topology topology() {
        var builder = new StreamsBuilder();
        KStream<Long, Long> amounts = builder.stream(trial.inputTopic(), Consumed.with(Serdes.Long(), Serdes.Long()));
        (failures.afterWrite ? amounts : amounts.peek(failures::apply))
                .groupByKey()
                .reduce(Long::sum)
                .toStream()
                .to(trial.outputTopic());
        if (failures.afterWrite) {
            amounts.foreach(failures::apply);
        }
        return builder.build();
    }

    private long awaitCommitBeyond(long offsets, StreamsApp app) throws InterruptedException {
        while (true) {
            verify(app.failure().isEmpty(), "the application has failed: %s", app.failure());
            TimeUnit.MILLISECONDS.sleep(50);
            long committed = Arrays.stream(committedOffsets()).sum();
            if (committed > offsets) {
                return committed;
            }
        }
    }

    private long[] committedOffsets() {
        long[] offsets = new long[trial.input().partitions()];
        log.topics()
                .lastCommittedOffsets(trial.id())
                .forEach((partition, offset) -> offsets[partition.partition()] = offset.offset());
        return offsets;
    }

    /** Checks that each committed record is either in its sum or a dead letter. */
    private void check() {
        long[] committed = committedOffsets();
        long[] sums = new long[trial.input().keys()];
        long failing = 0;
        try (TopicReader<Long, Long> input = open(trial.inputTopic());
                TopicReader<Long, Long> output = open(trial.outputTopic());
                TopicReader<Long, Long> dead = open(deadLetters())) {
            output.readAll().forEach(sum -> sums[sum.key().intValue()] = sum.value());
            for (ConsumerRecord<Long, Long> record : input.readAll()) {
                if (record.offset() >= committed[record.partition()]) {
                    continue;
                }
                if (failures.fails(record.key(), record.value())) {
                    failing++;
                } else {
                    sums[record.key().intValue()] -= record.value();
                }
            }
            verify(Arrays.stream(sums).allMatch(difference -> difference == 0), "a sum is wrong with %s", failures);
            verify(Iterables.size(dead.readAll()) == failing, "the dead letters are wrong with %s", failures);
        }
    }

    private TopicReader<Long, Long> open(String topic) {
        return TopicReader.open(log, topic, new LongDeserializer(), new LongDeserializer());
    }

    private String deadLetters() {
        return trial.id() + "-dead";
    }

    /** One record in {@code oneIn} fails, or none if that is 0. */
    private record Case(String scope, int oneIn, boolean afterWrite) {
        boolean fails(long key, long amount) {
            return oneIn > 0 && new SplittableRandom(key * 1_001 + amount).nextInt(oneIn) == 0;
        }

        void apply(long key, long amount) {
            if (fails(key, amount)) {
                throw new IllegalArgumentException("a bad record");
            }
        }

        String describe() {
            return oneIn == 0 ? "none" : "1 in " + oneIn + (afterWrite ? ", after a write" : ", before any effect");
        }
    }
}
