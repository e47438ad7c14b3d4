package io.streamwright.benchmarks.trial;

import com.google.common.primitives.Longs;
import io.streamwright.benchmarks.data.AuctionEvent;
import io.streamwright.benchmarks.data.Nexmark;
import java.nio.ByteBuffer;
import java.util.function.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;

/**
 * The least work for q8 that sends the same records as the DSL: each through a repartition topic, and then to a changelog. It cannot
 * expire, roll back or restore its rows. Owned by the thread of {@link PlainClients}.
 */
final class PlainJoin implements PlainClients.Program {
    private static final long WINDOW_MS = Nexmark.WINDOW.toMillis();

    private final String repartitionTopic;
    private final String changelogTopic;
    private final String outputTopic;
    private final RowFile persons;
    private final RowFile auctions;
    private int sequence;

    PlainJoin(Trial trial) {
        repartitionTopic = trial.plainRepartitionTopic();
        changelogTopic = trial.plainChangelogTopic();
        outputTopic = trial.outputTopic();
        persons = new RowFile(trial.directory());
        auctions = new RowFile(trial.directory());
    }

    @Override
    public void process(ConsumerRecord<byte[], byte[]> record, Consumer<ProducerRecord<byte[], byte[]>> send) {
        AuctionEvent event = AuctionEvent.read(record.value());
        byte[] key = Longs.toByteArray(event.person());
        long timeMs = record.timestamp();
        if (!record.topic().equals(repartitionTopic)) {
            send.accept(new ProducerRecord<>(repartitionTopic, null, timeMs, key, record.value()));
            return;
        }
        byte[] windowKey = ByteBuffer.allocate(key.length + Long.BYTES + Integer.BYTES)
                .put(key)
                .putLong(timeMs)
                .putInt(++sequence)
                .array();
        send.accept(new ProducerRecord<>(changelogTopic, record.partition(), timeMs, windowKey, record.value()));
        boolean isPerson = event.kind() == AuctionEvent.PERSON;
        (isPerson ? persons : auctions).add(event.person(), timeMs, record.value());
        (isPerson ? auctions : persons).forEachOf(event.person(), (value, otherMs) -> {
            if (Math.abs(otherMs - timeMs) <= WINDOW_MS) {
                AuctionEvent other = AuctionEvent.read(value);
                byte[] auction = Longs.toByteArray((isPerson ? other : event).auction());
                send.accept(new ProducerRecord<>(outputTopic, null, Math.max(timeMs, otherMs), auction, key));
            }
        });
    }

    @Override
    public void close() {
        try (persons) {
            auctions.close();
        }
    }
}
