package io.streamwright.testing;

import com.google.common.reflect.Reflection;
import io.streamwright.log.LogTopics;
import io.streamwright.log.OffsetQuery;
import io.streamwright.log.TopicSpec;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/** Injects faults into topic and offset requests. Requests that no {@link LogCall} names go straight to the log. */
record FaultyTopics(LogTopics topics, Faults faults) implements InvocationHandler {
    static LogTopics over(LogTopics topics, Faults faults) {
        return Reflection.newProxy(LogTopics.class, new FaultyTopics(topics, faults));
    }

    @Override
    public @Nullable Object invoke(Object proxy, Method method, Object[] arguments) throws Throwable {
        if (isComposite(method)) {
            return InvocationHandler.invokeDefault(proxy, method, arguments);
        }
        Optional<Invocation> call = callOf(method, arguments);
        call.ifPresent(faults::before);
        Object result;
        try {
            result = method.invoke(topics, arguments);
        } catch (InvocationTargetException failure) {
            throw Objects.requireNonNull(failure.getCause());
        }
        call.ifPresent(faults::after);
        return result;
    }

    /** Returns whether a method is made of other requests, whose faults must apply to it. */
    private static boolean isComposite(Method method) {
        return method.getName().equals("partitionCounts") || method.getName().equals("createIfMissing");
    }

    private static Optional<Invocation> callOf(Method method, Object[] arguments) {
        return Optional.ofNullable(
                switch (method.getName()) {
                    case "names" -> Invocation.of(LogCall.TOPIC_NAMES);
                    case "describe" -> Invocation.onTopics(LogCall.DESCRIBE_TOPIC, List.of((String) arguments[0]));
                    case "create" ->
                        Invocation.onTopics(LogCall.CREATE_TOPIC, List.of(((TopicSpec) arguments[0]).name()));
                    case "startOffsets" -> onPartitions(LogCall.START_OFFSETS, arguments[0]);
                    case "stableOffsets", "endOffsets" -> onPartitions(LogCall.STABLE_OFFSETS, arguments[0]);
                    case "requestOffsets" ->
                        switch (((OffsetQuery) arguments[1]).kind()) {
                            case START -> onPartitions(LogCall.START_OFFSETS, arguments[0]);
                            case STABLE, END -> onPartitions(LogCall.STABLE_OFFSETS, arguments[0]);
                            case TIMESTAMP -> null;
                        };
                    case "committedOffsets" -> onPartitions(LogCall.COMMITTED_OFFSETS, arguments[1]);
                    case "deleteRecordsBefore" ->
                        onPartitions(LogCall.DELETE_RECORDS, ((Map<?, ?>) arguments[0]).keySet());
                    default -> null;
                });
    }

    @SuppressWarnings("unchecked") // the type of the parameter in LogTopics
    private static Invocation onPartitions(LogCall call, Object partitions) {
        return Invocation.onPartitions(call, (Collection<TopicPartition>) partitions);
    }
}
