package io.streamwright.examples.flights;

import java.nio.ByteBuffer;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.serialization.Serdes;

/** A count of flights and their total delay in minutes. */
record Delays(long flights, long minutes) {
    static final Delays NONE = new Delays(0, 0);

    Delays plus(Flight flight) {
        return new Delays(flights + 1, minutes + flight.delayMinutes());
    }

    double mean() {
        return (double) minutes / flights;
    }

    private byte[] toBytes() {
        return ByteBuffer.allocate(2 * Long.BYTES)
                .putLong(flights)
                .putLong(minutes)
                .array();
    }

    private static Delays read(ByteBuffer bytes) {
        return new Delays(bytes.getLong(), bytes.getLong());
    }

    static Serde<Delays> serde() {
        return Serdes.serdeFrom((_, delays) -> delays.toBytes(), (_, bytes) -> read(ByteBuffer.wrap(bytes)));
    }

    /** An airport's delays on one day, paired with its delays over all days. */
    record Compared(Delays day, Delays usual) {

        /** Returns the day's mean delay minus the overall mean delay, in minutes. */
        double excess() {
            return day.mean() - usual.mean();
        }

        private byte[] toBytes() {
            return ByteBuffer.allocate(4 * Long.BYTES)
                    .put(day.toBytes())
                    .put(usual.toBytes())
                    .array();
        }

        private static Compared read(ByteBuffer bytes) {
            return new Compared(Delays.read(bytes), Delays.read(bytes));
        }

        static Serde<Compared> serde() {
            return Serdes.serdeFrom((_, compared) -> compared.toBytes(), (_, bytes) -> read(ByteBuffer.wrap(bytes)));
        }
    }
}
