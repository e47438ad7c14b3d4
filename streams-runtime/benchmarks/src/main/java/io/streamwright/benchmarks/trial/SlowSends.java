package io.streamwright.benchmarks.trial;

import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.producer.ProducerInterceptor;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.jspecify.annotations.Nullable;

/** Sleeps in each send. That stands in for work on a free core, so that a small machine shows whether sends run in parallel. */
public final class SlowSends implements ProducerInterceptor<byte[], byte[]> {
    private static final long SLEEP_NANOS = 150_000;

    @Override
    public ProducerRecord<byte[], byte[]> onSend(ProducerRecord<byte[], byte[]> record) {
        LockSupport.parkNanos(SLEEP_NANOS);
        return record;
    }

    @Override
    public void onAcknowledgement(RecordMetadata metadata, @Nullable Exception exception) {}

    @Override
    public void configure(Map<String, ?> configs) {}

    @Override
    public void close() {}
}
