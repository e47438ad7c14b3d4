package io.streamwright.settings;

import io.streamwright.processor.api.RecordMetadata;
import java.net.URL;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The behaviour that depends on the class names under which this copy of the library runs.
 *
 * <p>The replacement jars hold the same classes, relocated to the packages of Kafka Streams. They behave as Kafka Streams
 * does, which the subclass describes. Renamed code differs only where users gain by it, or where a change would alter their results in
 * silence. Each method gives its reason, and docs/from-kafka-streams/differences.md lists the cases.
 *
 * <p>Stored formats, wire formats and the names of settings and metrics never depend on the dialect.
 * A check that Kafka Streams lacks needs no method here: see {@link Strictness}.
 */
@SuppressWarnings("ClassInitializationDeadlock") // the subclass is private, and initialized only from here
public class Dialect {
    private static final boolean IS_RELOCATED = Dialect.class.getName().startsWith("org.apache.kafka.");

    /** The dialect of this copy. Tests choose that of the replacement jars with a system property. */
    public static final Dialect CURRENT =
            IS_RELOCATED || "kafka-streams".equals(System.getProperty("streamwright.dialect"))
                    ? new OfKafkaStreams()
                    : new Dialect();

    private Dialect() {}

    /** Rejects a class path on which the order of two jars decides which library runs. */
    void checkClassPath() {}

    /** Returns the default of {@code streamwright.strict}. */
    boolean isStrict() {
        return true;
    }

    /**
     * Returns the longest commit interval of an application that has not asked for exactly-once. Renamed code keeps the interval that it
     * asks for, and so commits less often.
     */
    public long maxAtLeastOnceIntervalMs() {
        return Long.MAX_VALUE;
    }

    /**
     * Returns whether {@code query()} treats a partition as absent until its task has opened, also before the first assignment. In
     * renamed code the result has a failure, so that a partial result does not pass for a whole one.
     */
    public boolean queriesTreatOpeningAsAbsent() {
        return false;
    }

    /**
     * Returns whether queries leave out the timestamps and headers that a store's supplier is not meant for. Renamed code gets the
     * timestamps and headers that its store has, and the type that it asks for.
     */
    public boolean queriesFollowSupplierFormat() {
        return false;
    }

    /**
     * Returns whether a store whose format changes keeps its local rows, even if a changelog could restore it. Renamed code restores it,
     * so that old rows get their real timestamps instead of -1.
     */
    public boolean keepsRowsOnFormatChange() {
        return false;
    }

    /**
     * Returns whether exceptions of user code have the wrappers that Kafka Streams gives them, and no others. In renamed code the
     * record's own exception is always the cause, and a processor whose {@code init} has failed can release its resources. Handlers that
     * select by the exception's type would also decide otherwise in silence.
     */
    public boolean wrapsLikeKafkaStreams() {
        return false;
    }

    /**
     * Returns whether exception handlers see the last input record of a cached or suppressed update, and not the update. Renamed code
     * does not pay for keeping that record, and its dead letters have the update that has failed.
     */
    public boolean showsInputOfHeldUpdates() {
        return false;
    }

    /** Returns the artifact id of the inspector that fits this copy. */
    public String inspectorArtifact() {
        return "streams-inspector";
    }

    /**
     * Returns whether every {@code build()} of a builder returns the same topology. In renamed code a topology that was built earlier
     * does not change in silence, and each build has its own optimizations.
     */
    public boolean keepsBuiltTopology() {
        return false;
    }

    /**
     * Returns the object that a method of {@code Consumed} changes. Renamed code that ignores the result would lose its serde or
     * extractor in silence.
     */
    public <T> T consumedToChange(T itself, Supplier<T> copy) {
        return itself;
    }

    /**
     * Returns the object that a method of {@code To} changes. Renamed code that shares a {@code To} would get another record's timestamp
     * in silence.
     */
    public <T> T destinationToChange(T itself, Supplier<T> copy) {
        return copy.get();
    }

    /**
     * Returns the map for the branches of a split. Spring Cloud Stream programs bind their outputs by its order. Renamed code that does
     * so would write to other outputs in silence.
     */
    public <T> Map<String, T> newBranchMap() {
        return new LinkedHashMap<>();
    }

    /**
     * Returns whether sources and sinks call their serdes for null keys and values. In renamed code a tombstone stays one, whatever the
     * serde would make of null.
     */
    public boolean passesNullToSerdes() {
        return false;
    }

    /**
     * Returns what a user's processor gets as {@code recordMetadata()} if there is no input record. Renamed code that asks whether it is
     * present would take a punctuation for a record in silence.
     */
    public Optional<RecordMetadata> metadataWithoutRecord() {
        return Optional.empty();
    }

    /**
     * Returns whether {@code start()} leaves the startup to another thread, whose failures go to the handler. In renamed code it throws,
     * so that a service that cannot start does not look as if it ran.
     */
    public boolean startsInBackground() {
        return false;
    }

    /**
     * Returns whether a foreign-key join emits a result for a deletion that cannot have changed it. Renamed code writes fewer records,
     * and its table is the same.
     */
    public boolean emitsRedundantForeignKeyResults() {
        return false;
    }

    /**
     * Returns whether a failure of a global store ends the application, unless a setting enables its processing handler. Renamed code
     * can skip a bad record or retry, as it can in a task.
     */
    public boolean failsWithGlobalStores() {
        return false;
    }

    /**
     * Returns whether {@code default.timestamp.extractor} applies to the topics of global stores. Without it, the global rows of renamed
     * code would get other timestamps in silence.
     */
    public boolean extractsGlobalTimestampsByDefault() {
        return true;
    }

    /**
     * Returns whether the deletion of an input topic goes to the uncaught exception handler. Renamed code keeps processing its other
     * inputs.
     */
    public boolean failsWithoutInputTopic() {
        return false;
    }

    private static final class OfKafkaStreams extends Dialect {
        /** A class of the engine of Kafka Streams, which the replacement jars do not have. */
        private static final String KAFKA_ENGINE = "org/apache/kafka/streams/processor/internals/StreamTask.class";

        @Override
        void checkClassPath() {
            URL other = Dialect.class.getResource("/" + KAFKA_ENGINE);
            if (IS_RELOCATED && other != null) {
                throw new IllegalStateException("both streamwright-kafka-streams and Kafka Streams ("
                        + other.getPath().replace("!/" + KAFKA_ENGINE, "")
                        + ") are on the class path: exclude org.apache.kafka:kafka-streams and kafka-streams-test-utils"
                        + " from the dependencies that bring them in");
            }
        }

        @Override
        public String inspectorArtifact() {
            return "streamwright-kafka-streams-inspector";
        }

        @Override
        boolean isStrict() {
            return false;
        }

        /** Such a program expects its output at once. This allows for four sub-topologies in a second. */
        @Override
        public long maxAtLeastOnceIntervalMs() {
            return 200;
        }

        @Override
        public boolean queriesTreatOpeningAsAbsent() {
            return true;
        }

        @Override
        public boolean queriesFollowSupplierFormat() {
            return true;
        }

        @Override
        public boolean keepsRowsOnFormatChange() {
            return true;
        }

        @Override
        public boolean showsInputOfHeldUpdates() {
            return true;
        }

        @Override
        public boolean wrapsLikeKafkaStreams() {
            return true;
        }

        @Override
        public boolean keepsBuiltTopology() {
            return true;
        }

        @Override
        public <T> T consumedToChange(T itself, Supplier<T> copy) {
            return copy.get();
        }

        @Override
        public <T> T destinationToChange(T itself, Supplier<T> copy) {
            return itself;
        }

        @Override
        public <T> Map<String, T> newBranchMap() {
            return new HashMap<>();
        }

        @Override
        public boolean passesNullToSerdes() {
            return true;
        }

        @Override
        @SuppressWarnings("NullAway") // Kafka Streams has a null topic there
        public Optional<RecordMetadata> metadataWithoutRecord() {
            return Optional.of(new Metadata(null, -1, -1));
        }

        @Override
        public boolean startsInBackground() {
            return true;
        }

        @Override
        public boolean emitsRedundantForeignKeyResults() {
            return true;
        }

        @Override
        public boolean failsWithGlobalStores() {
            return true;
        }

        @Override
        public boolean extractsGlobalTimestampsByDefault() {
            return false;
        }

        @Override
        public boolean failsWithoutInputTopic() {
            return true;
        }
    }

    private record Metadata(String topic, int partition, long offset) implements RecordMetadata {}
}
