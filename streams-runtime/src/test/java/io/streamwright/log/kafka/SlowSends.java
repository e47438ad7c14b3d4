package io.streamwright.log.kafka;

import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.producer.ProducerInterceptor;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;

/** Makes each send take a fifth of a millisecond, as work on a free core would. */
public final class SlowSends implements ProducerInterceptor<byte[], byte[]> {
    private static final long PAUSE_NANOS = 200_000;

    @Override
    public ProducerRecord<byte[], byte[]> onSend(ProducerRecord<byte[], byte[]> record) {
        LockSupport.parkNanos(PAUSE_NANOS);
        return record;
    }

    @Override
    public void onAcknowledgement(RecordMetadata metadata, Exception exception) {}

    @Override
    public void configure(Map<String, ?> configs) {}

    @Override
    public void close() {}
}
