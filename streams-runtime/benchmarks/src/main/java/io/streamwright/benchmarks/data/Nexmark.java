package io.streamwright.benchmarks.data;

import com.google.common.primitives.Longs;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.ConsumerRecord;

/**
 * The input of an online auction, after the NEXMark benchmark of Tucker, Tufte, Papadimos and Maier: persons, auctions and
 * bids in the ratio 1 : 3 : 46, ten in each millisecond. The input of q8 has no bids, which it would only filter out.
 *
 * <p>Half of the bids go to one hot auction of the latest hundred, and three quarters of bids and auctions come from one
 * hot person. A step is an input record.
 *
 * @param nextEvents for each partition, the number below which its events belong to the input
 */
public record Nexmark(Pipeline query, List<Long> nextEvents) implements Dataset {
    public static final int PARTITIONS = 4;

    /** The size of windows, the gap of sessions and the distance of joined records. */
    public static final Duration WINDOW = Duration.ofSeconds(10);

    public static final Duration ADVANCE = Duration.ofSeconds(2);

    /** Covers the skew between partitions behind a repartition, where Kafka Streams would otherwise drop records. */
    public static final Duration GRACE = Duration.ofMinutes(1);

    private static final int EVENTS_PER_MS = 10;
    private static final int AUCTIONS_PER_PERSON = 3;
    static final int RECENT_AUCTIONS = 100;
    static final int RECENT_PERSONS = 1_000;
    private static final int HOT_SPAN = 100;
    private static final int MAX_PRICE = 1_000_000;
    private static final String TEXT = "the quick brown fox jumps over the lazy dog 0123456789 ".repeat(4);
    private static final List<String> TEXTS = IntStream.range(0, TEXT.length() - AuctionEvent.TEXT_BYTES)
            .mapToObj(start -> TEXT.substring(start, start + AuctionEvent.TEXT_BYTES))
            .toList();

    public Nexmark(Pipeline query, int records) {
        this(query, Collections.nCopies(PARTITIONS, (long) records));
    }

    /** Returns a grace that covers a whole backlog, so that no order of processing makes a record late. */
    public static Duration graceOfBacklog(int records) {
        return Duration.ofMillis(Math.max(Duration.ofHours(2).toMillis(), records / EVENTS_PER_MS));
    }

    /** Returns numbers as the key or value of a result. */
    public static byte[] bytes(long... numbers) {
        ByteBuffer bytes = ByteBuffer.allocate(numbers.length * Long.BYTES);
        bytes.asLongBuffer().put(numbers);
        return bytes.array();
    }

    /** Returns a number that is greater for the auction with more bids. */
    public static long popularity(long auction, long bids) {
        return bids << Integer.SIZE | auction;
    }

    static long timeMs(AuctionEvent event) {
        return START_MS + event.number() / EVENTS_PER_MS;
    }

    Stream<AuctionEvent> events() {
        return numbers().mapToObj(this::event);
    }

    private IntStream numbers() {
        long inAll = Collections.min(nextEvents);
        return IntStream.range(0, Math.toIntExact(Collections.max(nextEvents)))
                .filter(number -> number < inAll || number < nextEvents.get(Draws.partitionOf(number, PARTITIONS)));
    }

    private AuctionEvent event(int number) {
        int cycle = query.joinsSellers() ? 1 + AUCTIONS_PER_PERSON : 50;
        int lastPerson = number / cycle;
        int place = number % cycle;
        int lastAuction = lastPerson * AUCTIONS_PER_PERSON + Math.min(place, AUCTIONS_PER_PERSON) - 1;
        long draw = 8L * number;
        String text = TEXTS.get(Draws.below(TEXTS.size(), draw));
        if (place == 0) {
            return new AuctionEvent(AuctionEvent.PERSON, number, -1, lastPerson, 0, text);
        }
        long person = choose(lastPerson, RECENT_PERSONS, Draws.below(4, draw + 1) > 0, draw + 2);
        long price = Draws.below(MAX_PRICE, draw + 3);
        if (place <= AUCTIONS_PER_PERSON) {
            return new AuctionEvent(AuctionEvent.AUCTION, number, lastAuction, person, price, text);
        }
        long auction = choose(lastAuction, RECENT_AUCTIONS, Draws.below(2, draw + 4) > 0, draw + 5);
        return new AuctionEvent(AuctionEvent.BID, number, auction, person, price, text);
    }

    private static long choose(int last, int recent, boolean isHot, long draw) {
        return isHot ? last - last % HOT_SPAN : last - Draws.below(Math.min(recent, last + 1), draw);
    }

    @Override
    public void generate(Sink first, Sink second) {
        events().forEach(event -> first.write(Longs.toByteArray(event.number()), event.toBytes(), timeMs(event)));
    }

    @Override
    public long steps() {
        return numbers().count();
    }

    /** Returns the events up to the expiry of the first windows. The state of q17 and q19 grows for ever. */
    @Override
    public long stepsToFillState() {
        return GRACE.plus(WINDOW.multipliedBy(2)).toMillis() * EVENTS_PER_MS;
    }

    /** Compares the last value of each key, or all records if the results are no updates. */
    @Override
    public long check(Iterable<ConsumerRecord<byte[], byte[]>> output) {
        var found = new ResultDigest();
        boolean updates = !query.joinsSellers() && query != Pipeline.UNIQUE_KEYS;
        for (ConsumerRecord<byte[], byte[]> record : output) {
            if (updates) {
                found.update(record.key(), record.value());
            } else {
                found.add(record.key(), record.value());
            }
        }
        found.verifyEqualTo(new NexmarkModel(this).results());
        return steps();
    }
}
