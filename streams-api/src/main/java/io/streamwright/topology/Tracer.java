package io.streamwright.topology;

import io.streamwright.processor.TaskId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.Header;
import org.jspecify.annotations.Nullable;

/**
 * Creates the spans of an application with a tracing library. The engine knows a trace context only as record headers, so
 * a context lasts wherever headers do.
 *
 * <p>Thread-safe.
 */
public interface Tracer {
    /**
     * Starts the span of an input record, in the trace of its headers or in a new one.
     *
     * @param key the deserialized key, if there is one
     */
    Span process(TaskId task, RawInput record, @Nullable Object key);

    /** Starts the span of an output record, under the thread's current span or else in the trace of its headers. */
    Span send(TaskId task, TopicPartition partition, Header[] headers, boolean isTombstone);

    /**
     * Starts the span of work that an operator does for earlier records.
     *
     * @param causes the headers of at least one record; the first has the parent, and the others are linked
     */
    Span resume(TaskId task, String name, List<Header[]> causes);

    /** Returns whether the headers have a valid context. */
    boolean hasContext(Header[] headers);

    /** Runs an action with the library's automatic instrumentation, such as that of Kafka's producer, turned off. */
    void untraced(Runnable action);

    /** A span that has started. Thread-safe. */
    interface Span {
        /** Returns a copy of the headers in which this span's context replaces any other. */
        Header[] addTo(Header[] headers);

        boolean isIn(Header[] headers);

        /** Makes the span current on this thread, and returns the action that undoes it. */
        Runnable enter();

        /** Returns false if the span is not sampled, or has ended. */
        boolean isRecording();

        void failed(Throwable error);

        /** Fixes the end time, for a span that ends only with its transaction. */
        void stopClock();

        /** Ends a span that belongs to no transaction. */
        void end();

        void end(Outcome outcome);
    }

    /** The end of a span's transaction. */
    enum Outcome {
        COMMITTED,
        ABORTED,
        /** The commit was sent, and the task has closed or rewound without learning that it succeeded. */
        UNCONFIRMED
    }

    /** The service that a tracing module provides. */
    interface Provider {
        /** Returns the tracer for an application's settings; empty if tracing is off. */
        Optional<Tracer> create(String applicationId, Map<String, Object> configs);
    }
}
