package io.streamwright;

import java.net.URL;

/**
 * The class names under which this copy of the library runs. For internal use.
 *
 * <p>The replacement jars hold the same classes, relocated to the packages of Kafka Streams. Where released Streamwright
 * programs and Kafka Streams programs expect different behaviour, each gets its own. Stored data, settings, metrics and
 * wire formats never depend on the dialect.
 */
public final class Dialect {
    private static final boolean IS_KAFKA_STREAMS = Dialect.class.getName().startsWith("org.apache.kafka.");

    /** A class of the engine of Kafka Streams, which the replacement jars do not have. */
    private static final String KAFKA_ENGINE = "org/apache/kafka/streams/processor/internals/StreamTask.class";

    private Dialect() {}

    /** Returns whether the library runs under the class names of Kafka Streams. */
    public static boolean isKafkaStreams() {
        return IS_KAFKA_STREAMS;
    }

    /** Rejects a class path on which the order of two jars decides which library runs. */
    static void checkClassPath() {
        URL other = isKafkaStreams() ? Dialect.class.getResource("/" + KAFKA_ENGINE) : null;
        if (other != null) {
            throw new IllegalStateException("both streamwright-kafka-streams and Kafka Streams ("
                    + other.getPath().replace("!/" + KAFKA_ENGINE, "")
                    + ") are on the class path: exclude org.apache.kafka:kafka-streams and kafka-streams-test-utils"
                    + " from the dependencies that bring them in");
        }
    }
}
