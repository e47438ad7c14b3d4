package io.streamwright.cli;

import io.streamwright.cli.launch.UsageException;
import io.streamwright.savepoint.SavedStore;
import io.streamwright.savepoint.Savepoint;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.serialization.Serdes;
import org.jspecify.annotations.Nullable;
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

    SavedStore<String, String> in(Savepoint savepoint) {
        return new SavedStore<>(
                name,
                serde(resolve(keyType, savepoint.keyType(name))),
                serde(resolve(valueType, savepoint.valueType(name))));
    }

    /** Like {@link #in}, but refuses to write text among binary keys or values of an unknown type. */
    SavedStore<String, String> forWriting(Savepoint savepoint) {
        boolean guessesKeys = resolve(keyType, savepoint.keyType(name)) == DataType.AUTO;
        boolean guessesValues = resolve(valueType, savepoint.valueType(name)) == DataType.AUTO;
        if (savepoint.storeNames().contains(name) && (guessesKeys || guessesValues)) {
            savepoint.forEach(new SavedStore<>(name, Serdes.ByteArray(), Serdes.ByteArray()), row -> {
                if ((guessesKeys && !isText(row.key())) || (guessesValues && !isText(row.value()))) {
                    throw new UsageException(
                            "store " + name + " does not hold text; give its --key-type and --value-type");
                }
            });
        }
        return in(savepoint);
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
        return Serdes.serdeFrom((topic, text) -> type.parse(text), (topic, bytes) -> String.valueOf(type.read(bytes)));
    }
}
