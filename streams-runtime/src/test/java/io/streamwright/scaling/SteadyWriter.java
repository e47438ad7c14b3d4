package io.streamwright.scaling;

import com.google.common.util.concurrent.Futures;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * Writes one record of each key, again and again, until it is stopped.
 *
 * <p>Thread-safe: the writer belongs to a thread of its own.
 */
final class SteadyWriter {

    private static final long PAUSE_MS = 100;

    private final List<String> keys;
    private final CountDownLatch stop = new CountDownLatch(1);
    private final CompletableFuture<Integer> written = new CompletableFuture<>();

    /**
     * Begins to write, without transactions, whose markers would load the brokers more than the records do.
     *
     * @param keyCount how many keys there are; enough for each partition to have some
     */
    SteadyWriter(String address, String topic, int keyCount) {
        keys = IntStream.range(0, keyCount).mapToObj(key -> "key-" + key).toList();
        new Thread(() -> run(address, topic), "steady-writer").start();
    }

    private void run(String address, String topic) {
        // One request at a time: a new partition may refuse the first batch and take the second, for good.
        Map<String, Object> settings =
                Map.of("bootstrap.servers", address, "linger.ms", 100, "max.in.flight.requests.per.connection", 1);
        try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            int rounds = 0;
            while (!stop.await(PAUSE_MS, TimeUnit.MILLISECONDS)) {
                var sent = keys.stream()
                        .map(key -> producer.send(new ProducerRecord<>(topic, key, "x")))
                        .toList();
                producer.flush();
                sent.forEach(Futures::getUnchecked);
                rounds++;
            }
            written.complete(rounds);
        } catch (RuntimeException | InterruptedException failure) {
            written.completeExceptionally(failure);
        }
    }

    List<String> keys() {
        return keys;
    }

    /** Stops, and returns how many records of each key there are. */
    int stop() {
        stop.countDown();
        return written.join();
    }
}
