package io.streamwright.benchmarks.data;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** The ten best bids of an auction, best first. */
public record TopBids(List<AuctionEvent> bids) {
    public static final TopBids NONE = new TopBids(List.of());

    static final int SIZE = 10;

    public static TopBids read(byte[] bytes) {
        List<AuctionEvent> bids = new ArrayList<>();
        for (ByteBuffer rest = ByteBuffer.wrap(bytes); rest.hasRemaining(); ) {
            bids.add(AuctionEvent.read(rest));
        }
        return new TopBids(bids);
    }

    /** Returns this object if the bid is not among the best. */
    public TopBids add(AuctionEvent bid) {
        int place = bids.size();
        while (place > 0 && bid.beats(bids.get(place - 1))) {
            place--;
        }
        if (place == SIZE) {
            return this;
        }
        List<AuctionEvent> next = new ArrayList<>(bids.subList(0, Math.min(bids.size(), SIZE - 1)));
        next.add(place, bid);
        return new TopBids(next);
    }

    public TopBids merge(TopBids other) {
        TopBids best = this;
        for (AuctionEvent bid : other.bids) {
            best = best.add(bid);
        }
        return best;
    }

    public byte[] toBytes() {
        ByteBuffer bytes = ByteBuffer.allocate(bids.size() * AuctionEvent.BYTES);
        bids.forEach(bid -> bid.write(bytes));
        return bytes.array();
    }
}
