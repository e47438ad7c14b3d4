package io.streamwright.benchmarks.data;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.nio.ByteBuffer;

/**
 * An event of {@link Nexmark}, with its binary format of 100 bytes.
 *
 * @param number its place in the input
 * @param auction the id of the auction that it opens or bids in
 * @param person the id of the new person, of the seller or of the bidder
 * @param text stands for the fields that no query reads
 */
public record AuctionEvent(byte kind, long number, long auction, long person, long price, String text) {
    public static final byte PERSON = 0;
    public static final byte AUCTION = 1;
    public static final byte BID = 2;

    public static final int BYTES = 100;
    static final int TEXT_BYTES = BYTES - 1 - 4 * Long.BYTES;

    public static AuctionEvent read(byte[] bytes) {

        return read(ByteBuffer.wrap(bytes));
    }

    @SuppressWarnings("ByteBufferBackingArray") // each caller wraps a whole array
    static AuctionEvent read(ByteBuffer bytes) {
        var event = new AuctionEvent(
                bytes.get(),
                bytes.getLong(),
                bytes.getLong(),
                bytes.getLong(),
                bytes.getLong(),
                new String(bytes.array(), bytes.position(), TEXT_BYTES, US_ASCII));
        bytes.position(bytes.position() + TEXT_BYTES);
        return event;
    }

    public byte[] toBytes() {
        return write(ByteBuffer.allocate(BYTES)).array();
    }

    ByteBuffer write(ByteBuffer bytes) {
        return bytes.put(kind)
                .putLong(number)
                .putLong(auction)
                .putLong(person)
                .putLong(price)
                .put(text.getBytes(US_ASCII));
    }

    /** Returns whether this bid wins against another: by price, and then by being earlier. */
    public boolean beats(AuctionEvent other) {
        return price != other.price ? price > other.price : number < other.number;
    }
}
