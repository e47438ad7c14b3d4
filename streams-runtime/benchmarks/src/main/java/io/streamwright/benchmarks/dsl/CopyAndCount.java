package io.streamwright.benchmarks.dsl;

import io.streamwright.StreamsBuilder;
import io.streamwright.benchmarks.data.FailingStep;
import io.streamwright.benchmarks.trial.Trial;
import io.streamwright.errors.LogAndContinueProcessingExceptionHandler;
import io.streamwright.kstream.Consumed;
import io.streamwright.kstream.Grouped;
import io.streamwright.kstream.KStream;
import io.streamwright.kstream.Produced;
import java.util.Properties;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.serialization.Serdes;

/** Copies each record to an output before a step that may fail passes it to a count by key. */
public final class CopyAndCount {
    private static final Serde<Long> LONG = Serdes.Long();

    private CopyAndCount() {}

    public static AutoCloseable start(Trial trial, FailingStep step, Properties settings) {
        StreamsBuilder builder = new StreamsBuilder();
        KStream<Long, Long> amounts = builder.stream(trial.inputTopic(), Consumed.with(LONG, LONG));
        amounts.to(trial.copyTopic(), Produced.with(LONG, LONG));
        amounts.mapValues(step::apply)
                .groupByKey(Grouped.with(LONG, LONG))
                .count()
                .toStream()
                .to(trial.outputTopic(), Produced.with(LONG, LONG));
        if (trial.failureKind().skipsRecords()) {
            settings.putIfAbsent(
                    "processing.exception.handler", LogAndContinueProcessingExceptionHandler.class.getName());
        }
        return DslApplication.start(builder, trial, settings);
    }
}
