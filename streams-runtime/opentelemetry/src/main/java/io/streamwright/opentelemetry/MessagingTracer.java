package io.streamwright.opentelemetry;

import static io.opentelemetry.api.common.AttributeKey.booleanKey;
import static io.opentelemetry.api.common.AttributeKey.longKey;
import static io.opentelemetry.api.common.AttributeKey.stringKey;
import static io.opentelemetry.api.trace.Span.fromContext;
import static java.util.Objects.requireNonNull;

import io.opentelemetry.api.OpenTelemetry;
import io.opentelemetry.api.common.AttributeKey;
import io.opentelemetry.api.trace.SpanBuilder;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.context.Context;
import io.streamwright.processor.TaskId;
import io.streamwright.topology.RawInput;
import io.streamwright.topology.Tracer;
import java.util.List;
import java.util.UUID;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.Header;
import org.jspecify.annotations.Nullable;

/** Starts spans by OpenTelemetry's semantic conventions for Kafka. Thread-safe. */
final class MessagingTracer implements Tracer {
    private static final AttributeKey<String> SYSTEM = stringKey("messaging.system");
    private static final AttributeKey<String> OPERATION_NAME = stringKey("messaging.operation.name");
    private static final AttributeKey<String> OPERATION_TYPE = stringKey("messaging.operation.type");
    private static final AttributeKey<String> TOPIC = stringKey("messaging.destination.name");
    private static final AttributeKey<String> PARTITION = stringKey("messaging.destination.partition.id");
    private static final AttributeKey<String> GROUP = stringKey("messaging.consumer.group.name");
    private static final AttributeKey<Long> OFFSET = longKey("messaging.kafka.offset");
    private static final AttributeKey<String> KEY = stringKey("messaging.kafka.message.key");
    private static final AttributeKey<Boolean> TOMBSTONE = booleanKey("messaging.kafka.message.tombstone");
    private static final AttributeKey<String> TASK = stringKey("streamwright.task.id");

    private final io.opentelemetry.api.trace.Tracer tracer;
    private final HeaderContexts contexts;
    private final String applicationId;
    private final Context suppressed = Suppression.context();

    MessagingTracer(OpenTelemetry telemetry, String applicationId) {
        this.tracer = telemetry.getTracer("streamwright");
        this.contexts = new HeaderContexts(telemetry.getPropagators().getTextMapPropagator());
        this.applicationId = applicationId;
    }

    @Override
    public Span process(TaskId task, RawInput record, @Nullable Object key) {
        TopicPartition partition = requireNonNull(record.partition());
        String name = "process " + partition.topic();
        SpanBuilder span = describe(builder(task, name), "process", partition, record.value() == null)
                .setSpanKind(SpanKind.CONSUMER)
                .setAttribute(GROUP, applicationId)
                .setAttribute(OFFSET, record.offset());
        // The conventions ask for the key only if it has a canonical text.
        if (key instanceof String || key instanceof Number || key instanceof UUID) {
            span.setAttribute(KEY, key.toString());
        }
        return new StartedSpan(name, span, contexts.read(record.headers()), contexts);
    }

    @Override
    public Span send(TaskId task, TopicPartition partition, Header[] headers, boolean isTombstone) {
        String name = "send " + partition.topic();
        SpanBuilder span =
                describe(builder(task, name), "send", partition, isTombstone).setSpanKind(SpanKind.PRODUCER);
        Context current = Context.current();
        return new StartedSpan(name, span, hasSpan(current) ? current : contexts.read(headers), contexts);
    }

    @Override
    public Span resume(TaskId task, String name, List<Header[]> causes) {
        SpanBuilder span = builder(task, name);
        for (Header[] other : causes.subList(1, causes.size())) {
            span.addLink(fromContext(contexts.read(other)).getSpanContext());
        }
        return new StartedSpan(name, span, contexts.read(causes.getFirst()), contexts);
    }

    private SpanBuilder builder(TaskId task, String name) {
        return tracer.spanBuilder(name).setAttribute(TASK, task.toString());
    }

    private static SpanBuilder describe(
            SpanBuilder span, String operation, TopicPartition partition, boolean isTombstone) {
        if (isTombstone) {
            span.setAttribute(TOMBSTONE, true);
        }
        return span.setAttribute(SYSTEM, "kafka")
                .setAttribute(OPERATION_NAME, operation)
                .setAttribute(OPERATION_TYPE, operation)
                .setAttribute(TOPIC, partition.topic())
                .setAttribute(PARTITION, Integer.toString(partition.partition()));
    }

    @Override
    public boolean hasContext(Header[] headers) {
        return hasSpan(contexts.read(headers));
    }

    private static boolean hasSpan(Context context) {
        return fromContext(context).getSpanContext().isValid();
    }

    @Override
    public void untraced(Runnable action) {
        suppressed.wrap(action).run();
    }
}
