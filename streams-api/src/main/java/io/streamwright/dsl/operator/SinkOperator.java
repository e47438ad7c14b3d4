package io.streamwright.dsl.operator;

import static java.util.Objects.requireNonNull;

import io.streamwright.processor.api.Processor;
import io.streamwright.processor.api.ProcessorContext;
import io.streamwright.processor.api.ProcessorSupplier;
import io.streamwright.processor.api.Record;
import io.streamwright.topology.OperatorNotes;
import io.streamwright.topology.SinkDefinition;
import io.streamwright.topology.SinkTopic;
import io.streamwright.topology.WritesSinks;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Supplies the processors that hand the serialized records of a sink's topic to the task, which writes them. */
public record SinkOperator(Supplier<SinkTopic> topic)
        implements ProcessorSupplier<byte[], byte[], Void, Void>, WritesSinks {
    @Override
    public List<SinkDefinition<?, ?>> sinks() {
        return topic.get().sinks();
    }

    @Override
    public Processor<byte[], byte[], Void, Void> get() {
        return new Processor<>() {
            private @Nullable Runnable takeInput;

            @Override
            public void init(ProcessorContext<Void, Void> context) {
                takeInput = OperatorNotes.of(context).host().openSink(topic.get());
            }

            @Override
            public void process(Record<byte[], byte[]> record) {
                requireNonNull(takeInput).run();
            }
        };
    }
}
