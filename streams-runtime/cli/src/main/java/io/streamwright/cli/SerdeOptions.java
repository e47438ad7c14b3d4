package io.streamwright.cli;

import io.streamwright.cli.launch.UsageException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.serialization.Deserializer;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.Serializer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that name a user's serdes, whose classes must be on the class path. */
final class SerdeOptions {
    @Option(
            names = {"--key-serde", "--key-deserializer"},
            paramLabel = "CLASS",
            description = "A Serde or Deserializer of yours for the keys.")
    Optional<String> keyClass = Optional.empty();

    @Option(
            names = {"--value-serde", "--value-deserializer"},
            paramLabel = "CLASS",
            description = "A Serde or Deserializer of yours for the values.")
    Optional<String> valueClass = Optional.empty();

    @Option(
            names = "--serde-property",
            paramLabel = "NAME=VALUE",
            description = "A setting of those classes, such as the address of a schema registry.")
    Map<String, String> properties = new HashMap<>();

    private final Map<Boolean, Serde<Object>> loaded = new HashMap<>();

    Optional<Serde<Object>> of(boolean isKey) {
        return (isKey ? keyClass : valueClass).map(name -> loaded.computeIfAbsent(isKey, _ -> load(name, isKey)));
    }

    /**
     * Returns a record's key or value as a text or number, by the user's class if there is one.
     *
     * @throws IllegalArgumentException if it cannot be read
     */
    @Nullable
    Object read(String topic, Header[] headers, byte @Nullable [] bytes, boolean isKey, DataType otherwise) {

        Optional<Serde<Object>> serde = of(isKey);
        if (bytes == null || serde.isEmpty()) {
            return otherwise.read(bytes);
        }
        try {
            return ObjectText.of(serde.get().deserializer().deserialize(topic, new RecordHeaders(headers), bytes));
        } catch (RuntimeException e) {
            throw new IllegalArgumentException(e.toString(), e);
        }
    }

    @SuppressWarnings("unchecked") // it writes only objects of the classes that it has read
    private Serde<Object> load(String name, boolean isKey) {
        Object instance;
        try {
            instance = Class.forName(name).getConstructor().newInstance();
        } catch (ReflectiveOperationException | LinkageError e) {
            throw new UsageException(
                    "cannot create " + name + " (" + e
                            + "). It needs a public constructor without parameters. Add its jars as in: java -cp 'streamwright.jar:lib/*' io.streamwright.cli.Streamwright");
        }
        Serializer<Object> missing = (_, _) -> {
            throw new UsageException(name + " only reads; name a Serde");
        };
        if (!(instance instanceof Serde || instance instanceof Deserializer)) {
            throw new UsageException(name + " is neither a Serde nor a Deserializer");
        }
        Serde<Object> serde = instance instanceof Serde
                ? (Serde<Object>) instance
                : Serdes.serdeFrom(missing, (Deserializer<Object>) instance);
        serde.configure(new HashMap<>(properties), isKey);
        return serde;
    }
}
