package io.streamwright.cli;

import com.google.common.base.Suppliers;
import io.streamwright.cli.input.Numbers;
import io.streamwright.cli.launch.UsageException;
import io.streamwright.savepoint.SavedStore;
import io.streamwright.savepoint.Savepoint;
import java.nio.file.Path;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.serialization.Serdes;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The arguments that select a store in a savepoint, whose keys and values are then text. */
final class StoreOptions {
    @Parameters(index = "0", paramLabel = "SAVEPOINT", description = "The savepoint's directory.")
    Path directory = Path.of("");

    @Parameters(index = "1", paramLabel = "STORE", description = "The store's name.")
    String name = "";

    @Option(names = "--key-type", paramLabel = "TYPE", description = DataType.CHOICES)
    DataType keyType = DataType.AUTO;

    @Option(names = "--value-type", paramLabel = "TYPE", description = DataType.CHOICES)
    DataType valueType = DataType.AUTO;

    @Mixin
    SerdeOptions serdes = new SerdeOptions();

    SavedStore<String, String> in(Savepoint savepoint) {
        return new SavedStore<>(
                name,
                own(savepoint, true).orElseGet(() -> serde(resolve(keyType, savepoint.keyType(name)))),
                own(savepoint, false).orElseGet(() -> serde(resolve(valueType, savepoint.valueType(name)))));
    }

    /** Returns a key as it would be printed. */
    String key(Savepoint savepoint, String text) {
        DataType type = resolve(keyType, savepoint.keyType(name));
        return serdes.of(true)
                .map(serde -> ObjectText.of(ObjectText.parse(text, newest(savepoint, serde, true))))
                .orElseGet(() -> type == DataType.AUTO ? text : String.valueOf(type.read(type.parse(text))));
    }

    private Optional<Serde<String>> own(Savepoint savepoint, boolean isKey) {
        return serdes.of(isKey)
                .map(serde -> new TextSerde(serde, Suppliers.memoize(() -> newest(savepoint, serde, isKey))));
    }

    /** The newest row has the schema that the application wrote last. */
    private Object newest(Savepoint savepoint, Serde<Object> serde, boolean isKey) {
        SavedStore<?, ?> rows = isKey
                ? new SavedStore<>(name, serde, Serdes.ByteArray())
                : new SavedStore<>(name, Serdes.ByteArray(), serde);
        NavigableMap<Long, Object> newest = new TreeMap<>();
        savepoint.forEach(rows, row -> {
            Optional.<Object>ofNullable(isKey ? row.key() : row.value())
                    .ifPresent(found -> newest.put(row.timestamp(), found));
            if (newest.size() > 1) {
                newest.pollFirstEntry();
            }
        });
        return newest.values().stream()
                .findAny()
                .orElseThrow(() -> new UsageException(
                        "store " + name + " has no row that shows its class and schema; use SavepointEdit from Java"));
    }

    /**
     * Like {@link #in}, but refuses to write text among binary keys or values of an unknown type. If no row shows the type
     * either, it warns of numbers.
     */
    SavedStore<String, String> forWriting(Savepoint savepoint, Consumer<String> warnings) {
        var hasRows = new AtomicBoolean();
        boolean guessesKeys = serdes.keyClass.isEmpty() && resolve(keyType, savepoint.keyType(name)) == DataType.AUTO;
        boolean guessesValues =
                serdes.valueClass.isEmpty() && resolve(valueType, savepoint.valueType(name)) == DataType.AUTO;
        if (savepoint.storeNames().contains(name) && (guessesKeys || guessesValues)) {
            savepoint.forEach(new SavedStore<>(name, Serdes.ByteArray(), Serdes.ByteArray()), row -> {
                hasRows.set(true);
                if ((guessesKeys && !isText(row.key())) || (guessesValues && !isText(row.value()))) {
                    throw new UsageException(
                            "store " + name
                                    + " does not hold text; give its --key-type and --value-type, or --key-serde and --value-serde");
                }
            });
        }
        SavedStore<String, String> store = in(savepoint);
        return hasRows.get()
                ? store
                : new SavedStore<>(
                        name,
                        guessesKeys ? warningOfNumbers("key", warnings) : store.keySerde(),
                        guessesValues ? warningOfNumbers("value", warnings) : store.valueSerde());
    }

    private Serde<String> warningOfNumbers(String part, Consumer<String> warnings) {
        var hasWarned = new AtomicBoolean();
        return Serdes.serdeFrom(
                (_, text) -> {
                    if (Numbers.isNumber(text) && !hasWarned.getAndSet(true)) {
                        warnings.accept(
                                "the " + part + " " + text + " is stored as text, because the types of store " + name
                                        + " are unknown. If the application reads a number, repeat this with --" + part
                                        + "-type long, int or double");
                    }
                    return DataType.AUTO.parse(text);
                },
                serde(DataType.AUTO).deserializer());
    }

    private static boolean isText(byte @Nullable [] bytes) {
        return Objects.equals(DataType.AUTO.read(bytes), DataType.STRING.read(bytes));
    }

    private static DataType resolve(DataType given, Optional<String> recorded) {
        return given != DataType.AUTO
                ? given
                : switch (recorded.orElse("")) {
                    case "Long" -> DataType.LONG;
                    case "Integer" -> DataType.INT;
                    case "Double" -> DataType.DOUBLE;
                    case "String", "UUID" -> DataType.STRING;
                    default -> DataType.AUTO;
                };
    }

    static Serde<String> serde(DataType type) {
        return Serdes.serdeFrom(
                (_, text) -> type.parse(text),
                (_, bytes) -> type == DataType.AUTO ? DataType.withoutDoubt(bytes) : String.valueOf(type.read(bytes)));
    }
}
