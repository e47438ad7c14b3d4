package io.streamwright.log.client;

/**
 * Selects the offset of a partition that {@link LogAdmin#requestOffsets} looks up.
 *
 * @param timestampMs the timestamp to search for; 0 unless the kind is {@link Kind#TIMESTAMP}
 */
public record OffsetQuery(Kind kind, long timestampMs) {

    /** The log start offset. */
    public static final OffsetQuery START = new OffsetQuery(Kind.START, 0);

    /** The last stable offset. */
    public static final OffsetQuery STABLE = new OffsetQuery(Kind.STABLE, 0);

    /** The high watermark. */
    public static final OffsetQuery END = new OffsetQuery(Kind.END, 0);

    /** Selects the first offset with a timestamp at or after the given one, or an offset past all records. */
    public static OffsetQuery at(long timestampMs) {
        return new OffsetQuery(Kind.TIMESTAMP, timestampMs);
    }

    /** The offsets that can be looked up. */
    public enum Kind {
        /** As in {@link LogAdmin#startOffsets}. */
        START,
        /** As in {@link LogAdmin#stableOffsets}. */
        STABLE,
        /** As in {@link LogAdmin#endOffsets}. */
        END,
        /** As in {@link LogAdmin#offsetsAt}. */
        TIMESTAMP
    }
}
