package io.streamwright.benchmarks.trial;

import com.google.common.primitives.Longs;
import io.streamwright.benchmarks.data.AuctionEvent;
import io.streamwright.benchmarks.data.BidStatistics;
import io.streamwright.benchmarks.data.Nexmark;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BinaryOperator;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;

/**
 * The least work for a query of Nexmark that sends each bid through a repartition topic. The aggregates are objects on the
 * heap, without a changelog. Owned by the thread of {@link PlainClients}.
 */
final class PlainQuery<A> implements PlainClients.Program {
    private static final long WINDOW_MS = Nexmark.WINDOW.toMillis();

    static final Aggregation<AuctionEvent> HIGHEST_BID = new Aggregation<>(
            bid -> 0,
            record -> record.timestamp() / WINDOW_MS * WINDOW_MS,
            bid -> bid,
            (best, bid) -> bid.beats(best) ? bid : best,
            AuctionEvent::toBytes);
    static final Aggregation<BidStatistics> STATISTICS = new Aggregation<>(
            AuctionEvent::auction,
            record -> Longs.fromByteArray(record.key()),
            BidStatistics.NONE::add,
            BidStatistics::merge,
            BidStatistics::toBytes);

    private final Aggregation<A> query;
    private final String repartitionTopic;
    private final String outputTopic;
    private final Map<Long, A> totals = new HashMap<>();
    private final Map<Long, A> sinceCommit = new HashMap<>();

    PlainQuery(Aggregation<A> query, Trial trial) {
        this.query = query;
        repartitionTopic = trial.plainRepartitionTopic();
        outputTopic = trial.outputTopic();
    }

    @Override
    public void process(ConsumerRecord<byte[], byte[]> record, Consumer<ProducerRecord<byte[], byte[]>> send) {
        AuctionEvent event = AuctionEvent.read(record.value());
        if (record.topic().equals(repartitionTopic)) {
            sinceCommit.merge(query.resultKey.applyAsLong(record), query.ofBid.apply(event), query.merge);
        } else if (event.kind() == AuctionEvent.BID) {
            byte[] key = Longs.toByteArray(query.repartitionKey.applyAsLong(event));
            send.accept(new ProducerRecord<>(repartitionTopic, null, record.timestamp(), key, record.value()));
        }
    }

    @Override
    public void beforeCommit(Consumer<ProducerRecord<byte[], byte[]>> send) {
        sinceCommit.forEach((key, part) -> {
            A total = totals.merge(key, part, query.merge);
            send.accept(new ProducerRecord<>(outputTopic, Longs.toByteArray(key), query.serialize.apply(total)));
        });
        sinceCommit.clear();
    }

    record Aggregation<A>(
            ToLongFunction<AuctionEvent> repartitionKey,
            ToLongFunction<ConsumerRecord<byte[], byte[]>> resultKey,
            Function<AuctionEvent, A> ofBid,
            BinaryOperator<A> merge,
            Function<A, byte[]> serialize) {}
}
