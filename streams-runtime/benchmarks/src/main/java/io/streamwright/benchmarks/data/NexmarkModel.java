package io.streamwright.benchmarks.data;

import static io.streamwright.benchmarks.data.Nexmark.bytes;
import static io.streamwright.benchmarks.data.Nexmark.timeMs;
import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.summarizingLong;

import com.google.common.collect.Comparators;
import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Computes the final results of a query as a batch. Confined to one thread. */
final class NexmarkModel {
    private static final long WINDOW_MS = Nexmark.WINDOW.toMillis();
    private static final long ADVANCE_MS = Nexmark.ADVANCE.toMillis();
    private static final Comparator<AuctionEvent> BEST_FIRST =
            Comparator.comparingLong(AuctionEvent::price).reversed().thenComparingLong(AuctionEvent::number);

    private final Nexmark input;
    private final Map<ByteBuffer, ByteBuffer> results = new HashMap<>();

    NexmarkModel(Nexmark input) {
        this.input = input;
    }

    Map<ByteBuffer, ByteBuffer> results() {
        switch (input.query()) {
            case Q5 -> hotItems();
            case Q7 ->
                bids().collect(Collectors.toMap(
                                bid -> timeMs(bid) / WINDOW_MS * WINDOW_MS,
                                bid -> bid,
                                (one, other) -> Comparators.min(one, other, BEST_FIRST)))
                        .forEach((startMs, bid) -> put(bytes(startMs), bid.toBytes()));
            case Q8 -> newSellers();
            case Q11 -> sessions();
            case Q17 ->
                bids().collect(groupingBy(AuctionEvent::auction, summarizingLong(AuctionEvent::price)))
                        .forEach((auction, prices) -> put(
                                bytes(auction),
                                bytes(prices.getCount(), prices.getMin(), prices.getMax(), prices.getSum())));
            case Q19 ->
                bids().collect(groupingBy(AuctionEvent::auction, Comparators.least(TopBids.SIZE, BEST_FIRST)))
                        .forEach((auction, best) -> put(bytes(auction), new TopBids(best).toBytes()));
            case UNIQUE_KEYS -> bids().forEach(bid -> put(bytes(bid.number()), bytes(1)));
            default -> throw new IllegalArgumentException(input.query() + " is no query of Nexmark");
        }
        return results;
    }

    private Stream<AuctionEvent> bids() {
        return input.events().filter(event -> event.kind() == AuctionEvent.BID);
    }

    private void put(byte[] key, byte[] value) {
        results.put(ByteBuffer.wrap(key), ByteBuffer.wrap(value));
    }

    private void hotItems() {
        record Cell(long startMs, long auction) {}
        Multiset<Cell> counts = HashMultiset.create();
        bids().forEach(bid -> {
            long timeMs = timeMs(bid);
            for (long startMs = timeMs - timeMs % ADVANCE_MS; startMs > timeMs - WINDOW_MS; startMs -= ADVANCE_MS) {
                counts.add(new Cell(startMs, bid.auction()));
            }
        });
        Map<Long, Long> hottest = new HashMap<>();
        counts.forEachEntry(
                (cell, count) -> hottest.merge(cell.startMs, Nexmark.popularity(cell.auction, count), Math::max));
        hottest.forEach((startMs, popularity) -> put(bytes(startMs), bytes(popularity)));
    }

    private void newSellers() {
        Map<Long, Long> joinedAtMs = new HashMap<>();
        input.events().forEach(event -> {
            if (event.kind() == AuctionEvent.PERSON) {
                joinedAtMs.put(event.person(), timeMs(event));
            } else if (timeMs(event) - joinedAtMs.getOrDefault(event.person(), 0L) <= WINDOW_MS) {
                put(bytes(event.auction()), bytes(event.person()));
            }
        });
    }

    private void sessions() {
        record Session(long startMs, long endMs, long bids) {}
        Map<Long, Session> open = new HashMap<>();
        bids().forEach(bid -> {
            long timeMs = timeMs(bid);
            Session last = open.get(bid.person());
            Session next = new Session(timeMs, timeMs, 1);
            if (last != null && timeMs - last.endMs <= WINDOW_MS) {
                results.remove(ByteBuffer.wrap(bytes(bid.person(), last.startMs, last.endMs)));
                next = new Session(last.startMs, timeMs, last.bids + 1);
            }
            open.put(bid.person(), next);
            put(bytes(bid.person(), next.startMs, next.endMs), bytes(next.bids));
        });
    }
}
