package io.streamwright.log.client;

/** The memory that a producer's compressors take outside its buffer. It has one for each partition with an open batch. */
public record CompressorSize(long heapBytes, long nativeBytes) {
    public static final CompressorSize NONE = new CompressorSize(0, 0);

    /** Returns the resident size of one compressor at its default level, for a value of {@code compression.type}. */
    public static CompressorSize of(String type) {
        return switch (type) {
            case "zstd" -> new CompressorSize(140 << 10, 1 << 20);
            case "gzip" -> new CompressorSize(20 << 10, 256 << 10);
            case "lz4" -> new CompressorSize(128 << 10, 0);
            case "snappy" -> new CompressorSize(72 << 10, 0);
            default -> NONE;
        };
    }

    /** Returns the size of so many. */
    public CompressorSize times(int partitions) {
        return new CompressorSize(partitions * heapBytes, partitions * nativeBytes);
    }
}
