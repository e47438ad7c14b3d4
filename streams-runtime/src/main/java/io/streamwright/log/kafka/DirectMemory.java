package io.streamwright.log.kafka;

import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.CommonClientConfigs;

/**
 * Divides the JVM's limit of direct buffers among the threads that fetch and produce.
 *
 * <p>Kafka's clients pass heap buffers to their sockets. The JDK copies each through a direct buffer of its full size, which the
 * thread then keeps. A thread that polls thus holds its largest response, and a producer's thread up to two batches for each
 * partition. Fetches get half of the limit and producers a quarter; the rest is left to the application.
 *
 * @param limitBytes {@code -XX:MaxDirectMemorySize}
 * @param workers the number of worker threads
 */
record DirectMemory(long limitBytes, int workers) {
    /** The threads of standbys and global stores, and two that read in the background. */
    private static final int FURTHER_READERS = 4;

    /** The largest batch that brokers accept by default. It is sent and fetched whole, whatever the clients' limits. */
    private static final long LARGE_BATCH_BYTES = 1L << 20;

    /** Two for each of the usual four producers. */
    private static final int LARGE_BATCHES_OF_PRODUCERS = 8;

    /** Returns the size of a fetch that fits each reading thread's share. */
    long fetchBytes(Map<String, Object> consumer) {
        return usesTls(consumer) ? Long.MAX_VALUE : Math.max(1, limitBytes / 2 / (workers + FURTHER_READERS));
    }

    /** Returns what the batches of all producers may take together. */
    long producerBytes(Map<String, Object> producer) {
        return usesTls(producer) ? Long.MAX_VALUE : limitBytes / 4;
    }

    /** With TLS, a client passes only one TLS record at a time. */
    private static boolean usesTls(Map<String, Object> client) {
        String protocol = String.valueOf(client.get(CommonClientConfigs.SECURITY_PROTOCOL_CONFIG))
                .strip();
        return protocol.equalsIgnoreCase("SSL") || protocol.equalsIgnoreCase("SASL_SSL");
    }

    /** Returns a warning if the shares are too small for large batches, which no setting of a client divides. */
    Optional<String> shortage(Map<String, Object> consumer) {
        long neededBytes =
                LARGE_BATCH_BYTES * Math.max(2L * (workers + FURTHER_READERS), 4L * LARGE_BATCHES_OF_PRODUCERS);
        if (limitBytes >= neededBytes || usesTls(consumer)) {
            return Optional.empty();
        }
        return Optional.of(
                "this process has only " + (limitBytes >> 10) + " KiB for direct buffers, so fetches and batches are"
                        + " smaller than usual. Records or input batches near 1 MB, or a large fetch.max.bytes or batch.size, can still"
                        + " cause an OutOfMemoryError. To prevent that, set -XX:MaxDirectMemorySize="
                        + (neededBytes >> 20) + "M or more");
    }
}
