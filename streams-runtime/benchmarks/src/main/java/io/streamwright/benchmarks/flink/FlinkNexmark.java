package io.streamwright.benchmarks.flink;

import static io.streamwright.benchmarks.data.Nexmark.bytes;

import io.streamwright.benchmarks.data.AuctionEvent;
import io.streamwright.benchmarks.data.BidStatistics;
import io.streamwright.benchmarks.data.Nexmark;
import io.streamwright.benchmarks.data.Pipeline;
import io.streamwright.benchmarks.data.TopBids;
import java.io.IOException;
import org.apache.flink.api.common.functions.AggregateFunction;
import org.apache.flink.api.common.functions.OpenContext;
import org.apache.flink.api.common.functions.RichFlatMapFunction;
import org.apache.flink.api.common.state.ValueState;
import org.apache.flink.api.common.state.ValueStateDescriptor;
import org.apache.flink.api.common.typeinfo.PrimitiveArrayTypeInfo;
import org.apache.flink.api.common.typeinfo.TypeInformation;
import org.apache.flink.api.common.typeinfo.Types;
import org.apache.flink.api.java.tuple.Tuple2;
import org.apache.flink.streaming.api.datastream.DataStream;
import org.apache.flink.streaming.api.datastream.KeyedStream;
import org.apache.flink.streaming.api.functions.co.ProcessJoinFunction;
import org.apache.flink.streaming.api.windowing.assigners.EventTimeSessionWindows;
import org.apache.flink.streaming.api.windowing.assigners.SlidingEventTimeWindows;
import org.apache.flink.streaming.api.windowing.assigners.TumblingEventTimeWindows;
import org.apache.flink.util.Collector;
import org.jspecify.annotations.Nullable;

/** The queries of Nexmark in Flink's DataStream API. Windows emit only final results, and other aggregates each change. */
final class FlinkNexmark {
    private static final TypeInformation<Tuple2<byte[], byte[]>> RESULT = Types.TUPLE(
            PrimitiveArrayTypeInfo.BYTE_PRIMITIVE_ARRAY_TYPE_INFO,
            PrimitiveArrayTypeInfo.BYTE_PRIMITIVE_ARRAY_TYPE_INFO);
    private static final TypeInformation<Tuple2<Long, Long>> PAIR = Types.TUPLE(Types.LONG, Types.LONG);

    private final DataStream<AuctionEvent> events;

    FlinkNexmark(DataStream<AuctionEvent> events) {
        this.events = events;
    }

    /** Returns the serialized keys and values of a query's results. */
    DataStream<Tuple2<byte[], byte[]>> results(Pipeline query) {
        return switch (query) {
            case Q5 -> hotItems();
            case Q7 -> highestBid();
            case Q8 ->
                byPerson(AuctionEvent.PERSON)
                        .intervalJoin(byPerson(AuctionEvent.AUCTION))
                        .between(Nexmark.WINDOW.negated(), Nexmark.WINDOW)
                        .process(new Joiner(), RESULT);
            case Q11 -> sessions();
            case Q17 -> bidsByAuction().flatMap(new Statistics(), RESULT);
            case Q19 -> bidsByAuction().flatMap(new TopTen(), RESULT);
            default -> throw new IllegalArgumentException(query + " is no query of Nexmark");
        };
    }

    private DataStream<AuctionEvent> only(byte kind) {
        return events.filter(event -> event.kind() == kind);
    }

    private KeyedStream<AuctionEvent, Long> byPerson(byte kind) {
        return only(kind).keyBy(AuctionEvent::person, Types.LONG);
    }

    private KeyedStream<AuctionEvent, Long> bidsByAuction() {
        return only(AuctionEvent.BID).keyBy(AuctionEvent::auction, Types.LONG);
    }

    private DataStream<Tuple2<byte[], byte[]>> hotItems() {
        return bidsByAuction()
                .window(SlidingEventTimeWindows.of(Nexmark.WINDOW, Nexmark.ADVANCE))
                .<Long, Long, Tuple2<Long, Long>>aggregate(
                        new Count(),
                        (auction, window, bids, out) -> out.collect(Tuple2.of(
                                window.getStart(),
                                Nexmark.popularity(auction, bids.iterator().next()))),
                        Types.LONG,
                        PAIR)
                .keyBy(cell -> cell.f0, Types.LONG)
                .window(TumblingEventTimeWindows.of(Nexmark.ADVANCE))
                .reduce((one, other) -> one.f1 > other.f1 ? one.copy() : other.copy())
                .map(hottest -> Tuple2.of(bytes(hottest.f0), bytes(hottest.f1)), RESULT);
    }

    private DataStream<Tuple2<byte[], byte[]>> highestBid() {
        return only(AuctionEvent.BID)
                .windowAll(TumblingEventTimeWindows.of(Nexmark.WINDOW))
                .<Tuple2<byte[], byte[]>>reduce(
                        (best, bid) -> bid.beats(best) ? bid : best,
                        (window, best, out) -> out.collect(Tuple2.of(
                                bytes(window.getStart()), best.iterator().next().toBytes())),
                        RESULT);
    }

    /** Flink's sessions end a gap after their last record. */
    private DataStream<Tuple2<byte[], byte[]>> sessions() {
        return byPerson(AuctionEvent.BID)
                .window(EventTimeSessionWindows.withGap(Nexmark.WINDOW))
                .<Long, Long, Tuple2<byte[], byte[]>>aggregate(
                        new Count(),
                        (person, window, bids, out) -> out.collect(Tuple2.of(
                                bytes(person, window.getStart(), window.getEnd() - Nexmark.WINDOW.toMillis()),
                                bytes(bids.iterator().next()))),
                        Types.LONG,
                        RESULT);
    }

    private static final class Count implements AggregateFunction<AuctionEvent, Long, Long> {
        private static final long serialVersionUID = 1L;

        @Override
        public Long createAccumulator() {
            return 0L;
        }

        @Override
        public Long add(AuctionEvent bid, Long count) {
            return count + 1;
        }

        @Override
        public Long getResult(Long count) {
            return count;
        }

        @Override
        public Long merge(Long one, Long other) {
            return one + other;
        }
    }

    private static final class Joiner extends ProcessJoinFunction<AuctionEvent, AuctionEvent, Tuple2<byte[], byte[]>> {
        private static final long serialVersionUID = 1L;

        @Override
        public void processElement(
                AuctionEvent person, AuctionEvent auction, Context context, Collector<Tuple2<byte[], byte[]>> out) {
            out.collect(Tuple2.of(bytes(auction.auction()), bytes(person.person())));
        }
    }

    /** Keeps an aggregate for each auction, and emits it when it changes. */
    private abstract static class Fold<A> extends RichFlatMapFunction<AuctionEvent, Tuple2<byte[], byte[]>> {
        private static final long serialVersionUID = 1L;

        @SuppressWarnings("NullAway.Init") // set by open()
        private transient ValueState<A> state;

        abstract TypeInformation<A> type();

        abstract A add(@Nullable A aggregate, AuctionEvent bid);

        abstract byte[] toBytes(A aggregate);

        @Override
        public void open(OpenContext context) {
            state = getRuntimeContext().getState(new ValueStateDescriptor<>("aggregate", type()));
        }

        @Override
        @SuppressWarnings("ReferenceEquality") // an aggregate that is unchanged returns itself
        public void flatMap(AuctionEvent bid, Collector<Tuple2<byte[], byte[]>> out) throws IOException {
            A before = state.value();
            A after = add(before, bid);
            if (after != before) {
                state.update(after);
                out.collect(Tuple2.of(bytes(bid.auction()), toBytes(after)));
            }
        }
    }

    private static final class Statistics extends Fold<BidStatistics> {
        private static final long serialVersionUID = 1L;

        @Override
        TypeInformation<BidStatistics> type() {
            return TypeInformation.of(BidStatistics.class);
        }

        @Override
        BidStatistics add(@Nullable BidStatistics all, AuctionEvent bid) {
            return (all == null ? BidStatistics.NONE : all).add(bid);
        }

        @Override
        byte[] toBytes(BidStatistics all) {
            return all.toBytes();
        }
    }

    private static final class TopTen extends Fold<TopBids> {
        private static final long serialVersionUID = 1L;

        @Override
        TypeInformation<TopBids> type() {
            return TypeInformation.of(TopBids.class);
        }

        @Override
        TopBids add(@Nullable TopBids top, AuctionEvent bid) {
            return (top == null ? TopBids.NONE : top).add(bid);
        }

        @Override
        byte[] toBytes(TopBids top) {
            return top.toBytes();
        }
    }
}
