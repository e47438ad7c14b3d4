package io.streamwright.change.input;

import static java.util.Objects.requireNonNull;

import io.streamwright.log.LogRecord;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.serialization.Deserializer;
import org.apache.kafka.common.serialization.Serializer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Gives the key of an input's record as a table's changelog has it; nothing if a serde fails. The producer may spell it differently. */
record StoredKey(String input, Supplier<Deserializer<?>> ofInput, String changelog, Supplier<Serializer<?>> ofStore)
        implements Function<LogRecord, Optional<byte[]>> {
    private static final Logger LOG = LoggerFactory.getLogger(StoredKey.class);

    @Override
    @SuppressWarnings("unchecked") // the table has the keys of its source
    public Optional<byte[]> apply(LogRecord record) {
        try {
            Object key = ofInput.get().deserialize(input, new RecordHeaders(record.headers()), record.key());
            return Optional.of(requireNonNull(
                    ((Serializer<Object>) ofStore.get()).serialize(changelog, new RecordHeaders(), key)));
        } catch (Exception e) { // also checked ones, which other languages throw undeclared
            LOG.debug("the key at offset {} of {} cannot be compared with the table's", record.offset(), input, e);
            return Optional.empty();
        }
    }
}
