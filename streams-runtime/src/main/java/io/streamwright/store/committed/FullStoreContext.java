package io.streamwright.store.committed;

import io.streamwright.processor.Cancellable;
import io.streamwright.processor.ProcessorContext;
import io.streamwright.processor.PunctuationType;
import io.streamwright.processor.Punctuator;
import io.streamwright.processor.RecordContext;
import io.streamwright.processor.StateStore;
import io.streamwright.processor.StateStoreContext;
import io.streamwright.processor.To;
import java.time.Duration;
import java.time.Instant;
import org.apache.kafka.common.header.Headers;
import org.jspecify.annotations.Nullable;

/**
 * A store's context that is also the older {@link ProcessorContext}. Kafka Streams has one object for all its context
 * types, and programs reach the others through casts and reflection.
 */
public interface FullStoreContext extends StateStoreContext, ProcessorContext {
    /** Describes the current record. */
    RecordContext recordContext();

    @Override
    default @Nullable String topic() {
        return recordContext().topic();
    }

    @Override
    default int partition() {
        return recordContext().partition();
    }

    @Override
    default long offset() {
        return recordContext().offset();
    }

    @Override
    default long timestamp() {
        return recordContext().timestamp();
    }

    @Override
    default Headers headers() {
        return recordContext().headers();
    }

    @Override
    @SuppressWarnings("TypeParameterUnusedInFormals") // the signature is Kafka Streams'
    default <S extends StateStore> S getStateStore(String name) {
        throw onlyForProcessors();
    }

    @Override
    default Cancellable schedule(Duration interval, PunctuationType type, Punctuator callback) {
        throw onlyForProcessors();
    }

    @Override
    default Cancellable schedule(Instant start, Duration interval, PunctuationType type, Punctuator callback) {
        throw onlyForProcessors();
    }

    @Override
    default <K extends @Nullable Object, V extends @Nullable Object> void forward(K key, V value) {
        forward(key, value, To.all());
    }

    @Override
    default <K extends @Nullable Object, V extends @Nullable Object> void forward(K key, V value, To to) {
        throw onlyForProcessors();
    }

    private static UnsupportedOperationException onlyForProcessors() {
        return new UnsupportedOperationException(
                "a store or a deserialization handler cannot forward, schedule or use stores: do that in a processor, or return dead letters from handleError");
    }
}
