package io.streamwright.store.snapshot;

import io.streamwright.StreamsConfig;
import io.streamwright.settings.ClassLoading;
import java.io.IOException;
import java.nio.channels.ReadableByteChannel;
import java.nio.file.Path;
import java.util.List;
import java.util.ServiceLoader;
import org.apache.kafka.common.config.ConfigException;

/** Holds objects whose names are paths with slashes. Calls may block. Thread-safe. */
public interface Bucket extends AutoCloseable {
    /** Returns the names of all objects at any depth below a prefix, which ends with a slash. */
    List<String> list(String prefix) throws IOException;

    /** Stores a copy of a file. The name appears only when the object is complete. */
    void put(String name, Path file) throws IOException;

    /**
     * Opens an object.
     *
     * @throws java.nio.file.NoSuchFileException if there is none of that name
     */
    ReadableByteChannel get(String name) throws IOException;

    /** Deletes an object, if it exists. */
    void delete(String name) throws IOException;

    @Override
    default void close() {}

    /**
     * Returns the bucket at a location, without contacting it.
     *
     * @throws ConfigException if the location is invalid, or its module is missing
     */
    static Bucket at(String location) {
        if (!location.startsWith("s3://")) {
            return new DirectoryBucket(Path.of(location));
        }
        return ServiceLoader.load(Provider.class, ClassLoading.currentLoader())
                .findFirst()
                .orElseThrow(
                        () -> new ConfigException(
                                StreamsConfig.STATE_SNAPSHOT_LOCATION_CONFIG
                                        + ": S3 needs the artifact streams-s3, or streamwright-kafka-streams-s3 with the replacement jar"))
                .open(location);
    }

    /** Opens buckets of S3; found with {@link ServiceLoader}. */
    interface Provider {
        /** Returns the bucket at a location, without contacting it. */
        Bucket open(String location);
    }
}
