package io.streamwright.kstream;

import static java.util.Objects.requireNonNull;

import io.streamwright.errors.TopologyException;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * The destination and format for printing a stream.
 *
 * <p>The {@code with} methods modify and return this object. Use it only on the thread that builds the topology.
 *
 * @param <K> the keys
 * @param <V> the values
 */
public class Printed<K extends @Nullable Object, V extends @Nullable Object> implements NamedOperation<Printed<K, V>> {

    /** The destination of the output. */
    protected final OutputStream outputStream;

    /** The label printed before each record; null to use the name of the upstream node. */
    protected @Nullable String label;

    /** The name of the printing node; null to have one generated. */
    protected @Nullable String processorName;

    /** Turns a record into text. */
    protected KeyValueMapper<? super K, ? super V, String> mapper = (key, value) -> key + ", " + value;

    private Printed(OutputStream outputStream) {
        this.outputStream = outputStream;
    }

    /** Creates a copy of the given options. */
    protected Printed(Printed<K, V> printed) {
        this.outputStream = printed.outputStream;
        this.label = printed.label;
        this.processorName = printed.processorName;
        this.mapper = printed.mapper;
    }

    /**
     * Prints to a file, which is created or truncated immediately and stays open until the process exits.
     *
     * @throws TopologyException if the file cannot be written
     */
    public static <K extends @Nullable Object, V extends @Nullable Object> Printed<K, V> toFile(String filePath) {
        if (requireNonNull(filePath, "file path cannot be null").isBlank()) {
            throw new TopologyException("the file path cannot be empty: name the file");
        }
        try {
            return new Printed<>(Files.newOutputStream(Path.of(filePath)));
        } catch (IOException e) {
            throw new TopologyException(
                    "file " + filePath + " cannot be printed to, check that its directory exists and is writable", e);
        }
    }

    /** Prints to the standard output of the process. */
    public static <K extends @Nullable Object, V extends @Nullable Object> Printed<K, V> toSysOut() {
        return new Printed<>(System.out);
    }

    /** Sets the label printed before each record. Returns this. */
    public Printed<K, V> withLabel(String label) {
        this.label = requireNonNull(label, "label cannot be null");
        return this;
    }

    /** Sets how a record is turned into text. Returns this. */
    public Printed<K, V> withKeyValueMapper(KeyValueMapper<? super K, ? super V, String> mapper) {
        this.mapper = requireNonNull(mapper, "mapper cannot be null");
        return this;
    }

    /** Sets the name of the printing node. Returns this. */
    @Override
    public Printed<K, V> withName(String processorName) {
        this.processorName = requireNonNull(processorName, "processor name cannot be null");
        return this;
    }
}
