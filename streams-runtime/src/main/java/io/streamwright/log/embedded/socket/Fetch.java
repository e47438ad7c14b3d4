package io.streamwright.log.embedded.socket;

import com.google.common.collect.Comparators;
import io.streamwright.log.client.ReaderOptions;
import java.time.Duration;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;

/**
 * A request for committed records. It carries the reader's whole state, so it can be repeated on a new connection.
 *
 * @param topicIds the topics to which the positions belong, to detect a recreated topic
 */
public record Fetch(
        Map<TopicPartition, Long> positions, Map<String, Uuid> topicIds, ReaderOptions options, Duration maxWait) {
    /**
     * The longest time that one fetch waits for records, because closing the log waits for fetches in progress. A
     * longer poll sends several fetches.
     */
    private static final Duration LONGEST_WAIT = Duration.ofMillis(200);

    /**
     * The maximum records and bytes of a fetch over the socket. They are small because the server keeps a response in
     * memory until its client reads it.
     */
    private static final ReaderOptions SOCKET_LIMITS = new ReaderOptions(1_000, 64 << 10);

    static final Codec<Fetch> CODEC = new Codec<>(
            (out, fetch) -> {
                LogCodecs.OFFSETS.write(out, fetch.positions);
                LogCodecs.IDS.write(out, fetch.topicIds);
                out.writeInt(fetch.options.maxPollRecords());
                out.writeInt(fetch.options.maxPollBytes());
                out.writeLong(fetch.maxWait.toNanos());
            },
            in -> new Fetch(
                    LogCodecs.OFFSETS.read(in),
                    LogCodecs.IDS.read(in),
                    new ReaderOptions(
                            Math.min(in.readInt(), SOCKET_LIMITS.maxPollRecords()),
                            Math.min(in.readInt(), SOCKET_LIMITS.maxPollBytes())),
                    Duration.ofNanos(in.readLong())));

    public Fetch {
        maxWait = Comparators.min(maxWait, LONGEST_WAIT);
    }
}
