package io.streamwright.shadow;

import com.google.common.hash.HashCode;
import com.google.common.hash.Hashing;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Stands for one output record, in a fixed size.
 *
 * @param idHigh with {@code idLow}, a hash of the key, and for an event also of the value
 * @param value a hash of the value, or {@link #ABSENT}
 */
record Fingerprint(long idHigh, long idLow, long value, boolean isEvent, Place place) {
    /** The value of a deleted or missing key. */
    static final long ABSENT = 0;

    /** Brings the records of a key together, and keeps their order in each partition. */
    static final Comparator<Fingerprint> ORDER = Comparator.comparingLong(Fingerprint::idHigh)
            .thenComparingLong(Fingerprint::idLow)
            .thenComparingInt(print -> print.place.partition)
            .thenComparingLong(print -> print.place.offset);

    private static final List<Age> AGES = List.of(Age.values());

    static Fingerprint of(byte @Nullable [] key, byte @Nullable [] value, boolean isEvent, Place place) {
        long valueHash =
                value == null ? ABSENT : Hashing.murmur3_128().hashBytes(value).asLong() | 1;
        HashCode id = Hashing.murmur3_128()
                .newHasher()
                .putLong(isEvent ? valueHash : ABSENT)
                .putBoolean(key == null)
                .putBytes(key == null ? new byte[0] : key)
                .hash();
        ByteBuffer halves = ByteBuffer.wrap(id.asBytes());
        return new Fingerprint(halves.getLong(), halves.getLong(), valueHash, isEvent, place);
    }

    boolean hasIdOf(Fingerprint other) {
        return idHigh == other.idHigh && idLow == other.idLow;
    }

    void write(DataOutput out) throws IOException {
        out.writeLong(idHigh);
        out.writeLong(idLow);
        out.writeLong(value);
        out.writeBoolean(isEvent);
        out.writeBoolean(place.isCopy);
        out.writeByte(AGES.indexOf(place.age));
        out.writeInt(place.partition);
        out.writeLong(place.offset);
        out.writeLong(place.timestamp);
    }

    static Fingerprint read(DataInput in) throws IOException {
        return new Fingerprint(
                in.readLong(),
                in.readLong(),
                in.readLong(),
                in.readBoolean(),
                new Place(in.readBoolean(), AGES.get(in.readByte()), in.readInt(), in.readLong(), in.readLong()));
    }

    /** Where and when a record was written. */
    record Place(boolean isCopy, Age age, int partition, long offset, long timestamp) {}

    /** Any record can be another's counterpart, but only one that is {@link #DUE} must have one. */
    enum Age {
        /** Written by the original before a shadow began that has skipped input. */
        EARLY,
        /** Written before the wait for both sides. */
        DUE,
        /** Written during that wait. */
        RECENT,
        /** Written afterwards. Compaction may have removed its key's other records. */
        LATE
    }
}
