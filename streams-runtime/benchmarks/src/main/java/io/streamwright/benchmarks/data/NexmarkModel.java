package io.streamwright.benchmarks.data;

import static io.streamwright.benchmarks.data.Nexmark.bytes;
import static io.streamwright.benchmarks.data.Nexmark.timeMs;

import com.google.common.collect.Comparators;
import com.google.common.collect.Iterables;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.ObjLongConsumer;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/** Computes the final results of a query in one pass over its ordered input, in little memory. Confined to one thread. */
final class NexmarkModel {
    private static final long WINDOW_MS = Nexmark.WINDOW.toMillis();
    private static final long ADVANCE_MS = Nexmark.ADVANCE.toMillis();
    private static final Comparator<AuctionEvent> BEST_FIRST =
            Comparator.comparingLong(AuctionEvent::price).reversed().thenComparingLong(AuctionEvent::number);

    private final Nexmark input;
    private final ResultDigest results = new ResultDigest();

    NexmarkModel(Nexmark input) {
        this.input = input;
    }

    ResultDigest results() {
        switch (input.query()) {
            case Q5 -> hotItems();
            case Q7 ->
                group(
                        bids(),
                        bid -> timeMs(bid) / WINDOW_MS,
                        1,
                        (bids, window) -> results.add(
                                bytes(window * WINDOW_MS),
                                Collections.min(bids, BEST_FIRST).toBytes()));
            case Q8, LARGE_JOIN -> group(input.events(), AuctionEvent::person, Nexmark.RECENT_PERSONS, this::newSeller);
            case Q11 -> group(bids(), AuctionEvent::person, Nexmark.RECENT_PERSONS, this::sessions);
            case Q17 -> group(bids(), AuctionEvent::auction, Nexmark.RECENT_AUCTIONS, this::statistics);
            case Q19 -> group(bids(), AuctionEvent::auction, Nexmark.RECENT_AUCTIONS, this::topTen);
            case LARGE_SESSIONS -> group(bids(), AuctionEvent::auction, Nexmark.RECENT_AUCTIONS, this::auctionSession);
            case UNIQUE_KEYS -> bids().forEach(bid -> results.add(bytes(bid.number()), bytes(1)));
            default -> throw new IllegalArgumentException(input.query() + " is no query of Nexmark");
        }
        return results;
    }

    private Stream<AuctionEvent> bids() {
        return input.events().filter(event -> event.kind() == AuctionEvent.BID);
    }

    /**
     * Passes the events of each id to {@code groups}.
     *
     * @param span an id does not occur again after one that is higher by this much
     */
    private static void group(
            Stream<AuctionEvent> events,
            ToLongFunction<AuctionEvent> id,
            int span,
            ObjLongConsumer<List<AuctionEvent>> groups) {
        List<List<AuctionEvent>> open =
                Stream.<List<AuctionEvent>>generate(ArrayList::new).limit(span).toList();
        Consumer<List<AuctionEvent>> close = group -> {
            groups.accept(group, id.applyAsLong(group.get(0)));
            group.clear();
        };
        events.forEach(event -> {
            List<AuctionEvent> group = open.get(Math.floorMod(id.applyAsLong(event), span));
            if (!group.isEmpty() && id.applyAsLong(group.get(0)) != id.applyAsLong(event)) {
                close.accept(group);
            }
            group.add(event);
        });
        open.stream().filter(group -> !group.isEmpty()).forEach(close);
    }

    private void hotItems() {
        Map<Long, Long> hottest = new HashMap<>();
        group(bids(), AuctionEvent::auction, Nexmark.RECENT_AUCTIONS, (bids, auction) -> {
            long lastMs = timeMs(Iterables.getLast(bids));
            for (long ms = lastMs - lastMs % ADVANCE_MS; ms > timeMs(bids.get(0)) - WINDOW_MS; ms -= ADVANCE_MS) {
                long count = 0;
                for (AuctionEvent bid : bids) {
                    count += ms <= timeMs(bid) && timeMs(bid) < ms + WINDOW_MS ? 1 : 0;
                }
                hottest.merge(ms, Nexmark.popularity(auction, count), Math::max);
            }
        });
        hottest.forEach((startMs, popularity) -> results.add(bytes(startMs), bytes(popularity)));
    }

    private void newSeller(List<AuctionEvent> events, long person) {
        AuctionEvent first = events.get(0);
        for (AuctionEvent auction : events.subList(1, events.size())) {
            if (first.kind() == AuctionEvent.PERSON && timeMs(auction) - timeMs(first) <= WINDOW_MS) {
                results.add(bytes(auction.auction()), bytes(person));
            }
        }
    }

    private void sessions(List<AuctionEvent> bids, long person) {
        int start = 0;
        for (int end = 1; end <= bids.size(); end++) {
            long lastMs = timeMs(bids.get(end - 1));
            if (end == bids.size() || timeMs(bids.get(end)) - lastMs > WINDOW_MS) {
                results.add(bytes(person, timeMs(bids.get(start)), lastMs), bytes(end - start));
                start = end;
            }
        }
    }

    private void statistics(List<AuctionEvent> bids, long auction) {
        var prices = bids.stream().mapToLong(AuctionEvent::price).summaryStatistics();
        results.add(bytes(auction), bytes(prices.getCount(), prices.getMin(), prices.getMax(), prices.getSum()));
    }

    private void topTen(List<AuctionEvent> bids, long auction) {
        results.add(bytes(auction), best(bids));
    }

    /** An auction gets all its bids within less than the gap. */
    private void auctionSession(List<AuctionEvent> bids, long auction) {
        results.add(bytes(auction, timeMs(bids.get(0)), timeMs(Iterables.getLast(bids))), best(bids));
    }

    private static byte[] best(List<AuctionEvent> bids) {
        return new TopBids(bids.stream().collect(Comparators.least(TopBids.SIZE, BEST_FIRST))).toBytes();
    }
}
