package io.streamwright.log;

/**
 * A client of a log, which is either a Kafka cluster or the embedded log. Applications get it from {@link Logs#open}, and do
 * not implement it. {@link TopicWriter} and {@link TopicReader} can share it.
 *
 * <p>On every log, calls throw the exceptions of Kafka's clients ({@code org.apache.kafka.common.errors}). Thread-safe.
 */
public interface LogClient extends AutoCloseable {

    /** Returns the admin interface for topics and offsets. */
    LogTopics topics();

    /** Closes everything opened through this client and releases the log. Idempotent. */
    @Override
    void close();
}
