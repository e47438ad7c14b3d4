package io.streamwright.cli;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.streamwright.cli.launch.Explanation;
import io.streamwright.cli.launch.UsageException;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options of {@code consume} that turn a record into a line. */
final class RecordFormatter {
    @Option(
            names = "--format",
            paramLabel = "FORMAT",
            description = "lines: key, tab, value (default); values; or jsonl, with offset, timestamp and headers.")
    Format format = Format.LINES;

    @Option(names = "--key-type", paramLabel = "TYPE", description = DataType.CHOICES)
    DataType keyType = DataType.AUTO;

    @Option(names = "--value-type", paramLabel = "TYPE", description = DataType.CHOICES)
    DataType valueType = DataType.AUTO;

    @Mixin
    SerdeOptions serdes = new SerdeOptions();

    boolean guessesInDoubt(ConsumerRecord<byte[], byte[]> record) {
        return (keyType == DataType.AUTO && serdes.keyClass.isEmpty() && DataType.isDoubtful(record.key()))
                || (valueType == DataType.AUTO && serdes.valueClass.isEmpty() && DataType.isDoubtful(record.value()));
    }

    String toLine(ConsumerRecord<byte[], byte[]> record) {
        try {
            Object key = serdes.read(record.topic(), record.headers().toArray(), record.key(), true, keyType);
            Object value = serdes.read(record.topic(), record.headers().toArray(), record.value(), false, valueType);
            return switch (format) {
                case LINES -> key == null ? String.valueOf(value) : key + "\t" + value;
                case VALUES -> String.valueOf(value);
                case JSONL -> toJson(record, key, value);
            };
        } catch (IllegalArgumentException mismatch) {
            throw new UsageException("offset " + record.offset() + " of " + record.topic() + "-" + record.partition()
                    + ": " + Explanation.brief(mismatch) + "; check --key-type and --value-type, or your serdes");
        }
    }

    private static String toJson(ConsumerRecord<?, ?> record, @Nullable Object key, @Nullable Object value) {
        ObjectNode object = JsonNodeFactory.instance
                .objectNode()
                .put("partition", record.partition())
                .put("offset", record.offset())
                .put("timestamp", record.timestamp())
                .putPOJO("key", key)
                .putPOJO("value", value);
        ArrayNode headers = object.putArray("headers");
        record.headers()
                .forEach(header -> headers.addObject()
                        .put("key", header.key())
                        .putPOJO("value", DataType.AUTO.read(header.value())));
        return object.toString();
    }

    enum Format {
        LINES,
        VALUES,
        JSONL
    }
}
