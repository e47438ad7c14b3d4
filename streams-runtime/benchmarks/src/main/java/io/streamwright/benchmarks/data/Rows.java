package io.streamwright.benchmarks.data;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.HexFormat;
import java.util.SplittableRandom;
import java.util.zip.CRC32C;

/**
 * The content of a store to restore: rows of 100 random bytes, whose changelog is not in key order. It ends with a tail
 * that overwrites one row in a hundred.
 */
public record Rows(int count) {
    public static final String STORE = "rows";

    private static final int VALUE_BYTES = 100;

    public byte[] key(int row) {
        return HexFormat.of().toHexDigits(Draws.at(row)).getBytes(UTF_8);
    }

    public boolean isInTail(int row) {
        return row % 100 == 0;
    }

    public byte[] value(int row, boolean afterTail) {
        byte[] value = new byte[VALUE_BYTES];
        new SplittableRandom(afterTail && isInTail(row) ? ~row : row).nextBytes(value);
        return value;
    }

    /** Returns a row's share of a sum that does not depend on the order of the rows. */
    public static long checksum(byte[] key, byte[] value) {
        var checksum = new CRC32C();
        checksum.update(key);
        checksum.update(value);
        return checksum.getValue();
    }
}
