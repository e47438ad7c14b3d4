package io.streamwright.replacement;

/** Declares the nested enum of {@code Topology}. Relocation gives it that outer class, and drops this one. */
final class EnumTopology {
    private EnumTopology() {}

    /**
     * Where a source starts without a committed offset.
     *
     * @deprecated use {@link io.streamwright.AutoOffsetReset}
     */
    @Deprecated
    public enum AutoOffsetReset {
        /** Starts at the oldest record. */
        EARLIEST,
        /** Starts at the end of the partition. */
        LATEST
    }
}
