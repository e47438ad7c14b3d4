package io.streamwright.benchmarks.data;

import java.nio.ByteBuffer;

/** The prices bid in one auction. */
public record BidStatistics(long count, long min, long max, long sum) {
    public static final BidStatistics NONE = new BidStatistics(0, Long.MAX_VALUE, Long.MIN_VALUE, 0);

    public static BidStatistics read(byte[] bytes) {
        ByteBuffer fields = ByteBuffer.wrap(bytes);
        return new BidStatistics(fields.getLong(), fields.getLong(), fields.getLong(), fields.getLong());
    }

    public BidStatistics add(AuctionEvent bid) {
        return new BidStatistics(count + 1, Math.min(min, bid.price()), Math.max(max, bid.price()), sum + bid.price());
    }

    public BidStatistics merge(BidStatistics other) {
        return new BidStatistics(
                count + other.count, Math.min(min, other.min), Math.max(max, other.max), sum + other.sum);
    }

    public byte[] toBytes() {
        return Nexmark.bytes(count, min, max, sum);
    }
}
