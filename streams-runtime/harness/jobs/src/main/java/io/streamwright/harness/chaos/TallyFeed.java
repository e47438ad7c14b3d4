package io.streamwright.harness.chaos;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.util.concurrent.Futures;
import com.google.common.util.concurrent.Uninterruptibles;
import java.io.Closeable;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.common.utils.Utils;

/**
 * Writes an input of the {@link Tally} on a thread of its own. Each input partition feeds one output partition, so that the standstill of
 * any task shows as a silence. It has its own producer, because one that outlived a topic would create the topic again.
 */
final class TallyFeed implements Closeable {
    /** Input comes in bursts, so that the applications and brokers rest in between. */
    private static final long PERIOD_MS = 1_000;

    private static final int KEYS = 60;

    private final Set<String> ids = ConcurrentHashMap.newKeySet();
    private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();
    private final KafkaProducer<String, String> producer;
    private final Future<?> writing;
    private final CompletableFuture<?> rejection = new CompletableFuture<>();

    /** Starts to write {@code burst} records to each partition in each period. */
    TallyFeed(String address, String topic, int burst) {
        producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", address), new StringSerializer(), new StringSerializer());
        Map<Integer, List<String>> keys = IntStream.range(0, KEYS)
                .mapToObj(number -> "key-" + number)
                .collect(Collectors.groupingBy(key -> (partitionOf(key) + 1) % Placement.PARTITIONS));
        writing = thread.scheduleWithFixedDelay(
                () -> keys.forEach((partition, own) -> write(topic, partition, own, burst)),
                0,
                PERIOD_MS,
                TimeUnit.MILLISECONDS);
    }

    private static int partitionOf(String key) {
        return Utils.toPositive(Utils.murmur2(key.getBytes(UTF_8))) % Placement.PARTITIONS;
    }

    private void write(String topic, int partition, List<String> keys, int count) {
        for (int written = 0; written < count; written++) {
            String id = topic + "/" + ids.size();
            ids.add(id);
            var _ = producer.send(
                    new ProducerRecord<>(topic, partition, id, keys.get(ids.size() % keys.size())),
                    (place, failure) -> {
                        if (failure != null) {
                            rejection.completeExceptionally(failure);
                        }
                    });
        }
    }

    /** Returns the ids sent so far, or throws the failure of a write. */
    Set<String> ids() {
        if (rejection.isDone()) {
            rejection.join();
        }
        if (writing.isDone() && !writing.isCancelled()) {
            Futures.getUnchecked(writing);
        }
        return Set.copyOf(ids);
    }

    @Override
    public void close() {
        thread.shutdown();
        Uninterruptibles.awaitTerminationUninterruptibly(thread);
        producer.close();
    }
}
