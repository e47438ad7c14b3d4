package io.streamwright.log.kafka;

import java.util.Arrays;
import java.util.Comparator;
import java.util.function.Consumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.KafkaException;

/**
 * Reports the death of a producer's I/O thread, for example from an {@code Error} in an interceptor. The producer
 * itself only logs it, and then lets every call time out.
 */
final class ProducerThread {
    private ProducerThread() {}

    /**
     * Watches the producer with this client id that the calling thread has just created. The producer does not expose
     * its thread, so it is found by name; a producer without such a thread is not watched.
     *
     * @param onDeath called on the dying thread
     */
    static void watch(String clientId, Consumer<KafkaException> onDeath) {
        String name = KafkaProducer.NETWORK_THREAD_PREFIX + " | " + clientId;
        Thread[] threads = new Thread[2 * Thread.activeCount()];
        Arrays.stream(threads, 0, Thread.enumerate(threads))
                .filter(thread -> thread.getName().equals(name))
                .max(Comparator.comparingLong(Thread::threadId))
                .ifPresent(found -> found.setUncaughtExceptionHandler((_, failure) -> onDeath.accept(new KafkaException(
                        "the I/O thread of producer " + clientId + " died of " + failure, failure))));
    }
}
