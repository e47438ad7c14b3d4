package io.streamwright.runtime;

import static com.google.common.base.Preconditions.checkState;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Iterables;
import io.streamwright.StreamsBuilder;
import io.streamwright.errors.LogAndContinueProcessingExceptionHandler;
import io.streamwright.kstream.KStream;
import io.streamwright.kstream.Materialized;
import io.streamwright.kstream.Repartitioned;
import io.streamwright.replay.DeadLetter;
import io.streamwright.replay.DeadLetterQueue;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;

/** An application that sums the numbers of a topic, and skips 100 until it is fixed. */
public final class SummingApp {
    public final Properties settings;
    public final List<String> warnings = new ArrayList<>();
    public volatile boolean isFixed;

    private final AppHarness harness;
    private final String input;
    private final String output;
    private final boolean repartitions;

    public SummingApp(AppHarness harness, String id, String input, String deadLetters, boolean repartitions) {
        this.harness = harness;
        this.input = input;
        this.output = id + "-sums";
        this.repartitions = repartitions;
        this.settings = harness.settings(
                "application.id",
                id,
                "dsl.store.suppliers.class",
                AppHarness.IN_MEMORY,
                "errors.dead.letter.queue.topic.name",
                deadLetters,
                "processing.exception.handler",
                LogAndContinueProcessingExceptionHandler.class.getName());
        harness.createTopic(output, 1);
    }

    public StreamsApp start() {
        var builder = new StreamsBuilder();
        KStream<String, String> numbers = builder.stream(input);
        (repartitions ? numbers.repartition(Repartitioned.as("moved")) : numbers)
                .peek((key, number) -> checkState(isFixed || !number.strip().equals("100"), "cannot add %s", number))
                .mapValues(number -> number.strip())
                .groupByKey()
                .reduce(
                        (sum, number) -> String.valueOf(Long.parseLong(sum) + Long.parseLong(number)),
                        Materialized.as("sums"))
                .toStream()
                .to(output);
        StreamsApp app = harness.app(builder.build(), settings);
        app.start();
        return app;
    }

    public void run() throws InterruptedException {
        try (StreamsApp app = start()) {
            assertThat(app.awaitCaughtUp(AppHarness.LONG.multipliedBy(3))).isTrue();
        }
    }

    public DeadLetterQueue queue() {
        return DeadLetterQueue.of(settings).withWarnings(warnings::add);
    }

    public long replay() {
        return queue().replay(any -> true);
    }

    public List<DeadLetter.Status> statuses() {
        List<DeadLetter.Status> all = new ArrayList<>();
        queue().forEach(deadLetter -> all.add(deadLetter.status()));
        return all;
    }

    public long sum() {
        return Long.parseLong(
                new String(Iterables.getLast(harness.readBytes(output)).value(), UTF_8));
    }

    public long sumAfterFixAndReplay() throws InterruptedException {
        isFixed = true;
        replay();
        run();
        return sum();
    }
}
