package io.streamwright.benchmarks.dsl;

import io.streamwright.KeyValue;
import io.streamwright.StreamsBuilder;
import io.streamwright.benchmarks.data.AuctionEvent;
import io.streamwright.benchmarks.data.BidStatistics;
import io.streamwright.benchmarks.data.Nexmark;
import io.streamwright.benchmarks.data.Pipeline;
import io.streamwright.benchmarks.data.TopBids;
import io.streamwright.kstream.Consumed;
import io.streamwright.kstream.Grouped;
import io.streamwright.kstream.JoinWindows;
import io.streamwright.kstream.KGroupedStream;
import io.streamwright.kstream.KStream;
import io.streamwright.kstream.Materialized;
import io.streamwright.kstream.Produced;
import io.streamwright.kstream.SessionWindows;
import io.streamwright.kstream.StreamJoined;
import io.streamwright.kstream.TimeWindows;
import java.time.Duration;
import java.util.function.Function;
import java.util.function.LongUnaryOperator;
import java.util.function.ToLongFunction;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.serialization.Serdes;

/** The queries of Nexmark, as one would write them for Kafka Streams. */
public final class NexmarkQueries {
    private static final Serde<Long> LONG = Serdes.Long();
    private static final Serde<AuctionEvent> EVENT = serde(AuctionEvent::toBytes, AuctionEvent::read);
    private static final Serde<BidStatistics> STATISTICS = serde(BidStatistics::toBytes, BidStatistics::read);
    private static final Serde<TopBids> TOP = serde(TopBids::toBytes, TopBids::read);

    private final KStream<Long, AuctionEvent> events;
    private final String output;
    private final Duration grace;
    private final TimeWindows tumbling;
    private final Merging merging;

    private NexmarkQueries(KStream<Long, AuctionEvent> events, String output, Duration grace, Merging merging) {
        this.merging = merging;
        this.events = events;
        this.output = output;
        this.grace = grace;
        this.tumbling = TimeWindows.ofSizeAndGrace(Nexmark.WINDOW, grace);
    }

    public static void addTo(
            StreamsBuilder builder, Pipeline query, String input, String output, Duration grace, Merging merging) {
        var queries = new NexmarkQueries(builder.stream(input, Consumed.with(LONG, EVENT)), output, grace, merging);
        switch (query) {
            case Q5 -> queries.hotItems();
            case Q7 -> queries.highestBid();
            case Q8 -> queries.newSellers(person -> person);
            case LARGE_JOIN -> queries.newSellers(Long::reverse);
            case LARGE_SESSIONS -> queries.auctionSessions();
            case Q11 -> queries.sessions();
            case Q17 -> queries.statistics();
            case Q19 -> queries.topTen();
            case UNIQUE_KEYS -> queries.uniqueKeys();
            default -> throw new IllegalArgumentException(query + " is no query of Nexmark");
        }
    }

    @SuppressWarnings("NullAway") // a serde keeps null
    private static <T> Serde<T> serde(Function<T, byte[]> write, Function<byte[], T> read) {
        return Serdes.serdeFrom(
                (topic, value) -> value == null ? null : write.apply(value),
                (topic, bytes) -> bytes == null ? null : read.apply(bytes));
    }

    private KGroupedStream<Long, AuctionEvent> bidsBy(ToLongFunction<AuctionEvent> key) {
        return events.filter((number, event) -> event.kind() == AuctionEvent.BID)
                .groupBy((number, bid) -> key.applyAsLong(bid), Grouped.with(LONG, EVENT));
    }

    private KStream<Long, AuctionEvent> byPerson(byte kind, LongUnaryOperator key) {
        return events.filter((number, event) -> event.kind() == kind)
                .selectKey((number, event) -> key.applyAsLong(event.person()));
    }

    private void hotItems() {
        bidsBy(AuctionEvent::auction)
                .windowedBy(tumbling.advanceBy(Nexmark.ADVANCE))
                .count()
                .toStream()
                .map((cell, bids) -> KeyValue.pair(cell.window().start(), Nexmark.popularity(cell.key(), bids)))
                .groupByKey(Grouped.with(LONG, LONG))
                .reduce(merging.of(Math::max))
                .toStream()
                .to(output, Produced.with(LONG, LONG));
    }

    private void highestBid() {
        bidsBy(bid -> 0)
                .windowedBy(tumbling)
                .reduce(merging.of((best, bid) -> bid.beats(best) ? bid : best))
                .toStream((window, bid) -> window.window().start())
                .to(output, Produced.with(LONG, EVENT));
    }

    /** Joins on a function of the person that is its own inverse. */
    private void newSellers(LongUnaryOperator key) {
        byPerson(AuctionEvent.PERSON, key)
                .join(
                        byPerson(AuctionEvent.AUCTION, key),
                        (person, auction) -> auction.auction(),
                        JoinWindows.ofTimeDifferenceAndGrace(Nexmark.WINDOW, grace),
                        StreamJoined.with(LONG, EVENT, EVENT))
                .map((person, auction) -> KeyValue.pair(auction, key.applyAsLong(person)))
                .to(output, Produced.with(LONG, LONG));
    }

    private void sessions() {
        bidsBy(AuctionEvent::person)
                .windowedBy(SessionWindows.ofInactivityGapAndGrace(Nexmark.WINDOW, grace))
                .count()
                .toStream((session, bids) -> Nexmark.bytes(
                        session.key(),
                        session.window().start(),
                        session.window().end()))
                .to(output, Produced.with(Serdes.ByteArray(), LONG));
    }

    private void auctionSessions() {
        bidsBy(bid -> Long.reverse(bid.auction()))
                .windowedBy(SessionWindows.ofInactivityGapAndGrace(Nexmark.WINDOW, grace))
                .aggregate(
                        () -> TopBids.NONE,
                        (key, bid, top) -> top.add(bid),
                        (key, top, other) -> other.merge(top),
                        Materialized.with(LONG, TOP))
                .toStream((session, top) -> Nexmark.bytes(
                        Long.reverse(session.key()),
                        session.window().start(),
                        session.window().end()))
                .to(output, Produced.with(Serdes.ByteArray(), TOP));
    }

    private void statistics() {
        bidsBy(AuctionEvent::auction)
                .aggregate(
                        () -> BidStatistics.NONE,
                        merging.of((auction, bid, all) -> all.add(bid), (auction, all, part) -> all.merge(part)),
                        Materialized.with(LONG, STATISTICS))
                .toStream()
                .to(output, Produced.with(LONG, STATISTICS));
    }

    private void topTen() {
        bidsBy(AuctionEvent::auction)
                .aggregate(
                        () -> TopBids.NONE,
                        merging.of((auction, bid, top) -> top.add(bid), (auction, top, part) -> top.merge(part)),
                        Materialized.with(LONG, TOP))
                .toStream()
                .to(output, Produced.with(LONG, TOP));
    }

    private void uniqueKeys() {
        bidsBy(AuctionEvent::number).count().toStream().to(output, Produced.with(LONG, LONG));
    }
}
