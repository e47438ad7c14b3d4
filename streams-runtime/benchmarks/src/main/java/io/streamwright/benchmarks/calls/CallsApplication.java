package io.streamwright.benchmarks.calls;

import io.streamwright.StreamsBuilder;
import io.streamwright.benchmarks.data.Payloads;
import io.streamwright.benchmarks.data.Service;
import io.streamwright.benchmarks.dsl.DslApplication;
import io.streamwright.benchmarks.trial.Trial;
import io.streamwright.kstream.Async;
import io.streamwright.kstream.Consumed;
import io.streamwright.kstream.Produced;
import java.util.Properties;
import org.apache.kafka.common.serialization.Serdes;

/** Passes each record through a {@link Service}. */
public final class CallsApplication {
    private CallsApplication() {}

    public static AutoCloseable start(Trial trial, Service service, Properties settings) {
        StreamsBuilder builder = new StreamsBuilder();
        builder.stream(trial.inputTopic(), Consumed.with(Serdes.ByteArray(), Serdes.ByteArray()))
                .mapValuesAsync(
                        (key, value) -> service.call(value),
                        Async.<byte[], byte[]>as("call").withConcurrency(service.concurrency()))
                .mapValues(Payloads::transform)
                .to(trial.outputTopic(), Produced.with(Serdes.ByteArray(), Serdes.ByteArray()));
        return DslApplication.start(builder, trial, settings);
    }
}
