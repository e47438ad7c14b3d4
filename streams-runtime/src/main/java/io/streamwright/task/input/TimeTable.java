package io.streamwright.task.input;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import com.google.common.primitives.Longs;
import io.streamwright.bytes.Varints;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.zip.DeflaterOutputStream;
import java.util.zip.InflaterInputStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Packs the saved times that a task has for each operator or output into a given number of bytes. Immutable.
 *
 * <p>Names are left out, because writer and readers derive the same table from the topology. If the exact values do not
 * fit, those of a column that lie close together are rounded to one <em>level</em>, in the direction in which an error
 * only delays time. The widest gaps between values are kept, so a stopped branch or an absurd timestamp affects no other.
 *
 * <p>In bytes: a fingerprint of the names (8), then the deflated columns. A column has the number of its levels (1), their
 * ascending differences as unsigned varlongs, and for each name the number of its level, or 0 if it has no value (1).
 */
public final class TimeTable {
    private static final Logger LOG = LoggerFactory.getLogger(TimeTable.class);
    private static final int MAX_LEVELS = 255;

    private final List<Column> columns;
    private final long fingerprint;

    /** Names of comparable values, in an order that all instances agree on. */
    public record Column(List<String> names, Rounding rounding) {
        public Column {
            names = List.copyOf(names);
        }

        /** Returns a column with one name for each of the given nodes or topics. */
        public static Column of(Set<String> rows, UnaryOperator<String> name, Rounding rounding) {
            return new Column(rows.stream().sorted().map(name).toList(), rounding);
        }
    }

    /** The direction in which it is safe to change a value. */
    public enum Rounding {
        DOWN,
        UP
    }

    public TimeTable(List<Column> columns) {
        this.columns = List.copyOf(columns);
        Hasher names = Hashing.farmHashFingerprint64().newHasher();
        columns.forEach(column -> column.names.forEach(name -> names.putString(name + " ", UTF_8)));
        this.fingerprint = names.hash().asLong();
    }

    /** Returns the number of names. */
    int size() {
        return columns.stream().mapToInt(column -> column.names.size()).sum();
    }

    /** Removes the table's entries from {@code saved}, and returns them. */
    OffsetValues extract(OffsetValues saved) {
        var cells = new OffsetValues();
        for (Column column : columns) {
            for (String name : column.names) {
                Long value = saved.remove(name);
                if (value != null) {
                    cells.put(name, value);
                }
            }
        }
        return cells;
    }

    /** Returns the entries as precisely as {@code maxBytes} allow. With one level per column, that may be exceeded. */
    byte[] pack(OffsetValues cells, int maxBytes) {
        List<Cells> all =
                columns.stream().map(column -> new Cells(column, cells)).toList();
        int levels = Math.min(
                MAX_LEVELS,
                all.stream().mapToInt(column -> column.distinct.length).reduce(1, Math::max));
        byte[] packed = encode(all, levels);
        while (packed.length > maxBytes && levels > 1) {
            levels = levels * 3 / 4;
            packed = encode(all, levels);
        }
        return packed;
    }

    private byte[] encode(List<Cells> all, int maxLevels) {
        var bytes = new ByteArrayOutputStream();
        bytes.writeBytes(Longs.toByteArray(fingerprint));
        var plain = new ByteArrayOutputStream();
        try (var deflated = new DeflaterOutputStream(bytes)) {
            for (Cells column : all) {
                column.writeTo(plain, maxLevels);
            }
            plain.writeTo(deflated);
        } catch (IOException e) {
            throw new UncheckedIOException(e); // the streams are in memory
        }
        return bytes.toByteArray();
    }

    /** Adds the entries that were packed into {@code saved}, unless they belong to another sub-topology or version of it. */
    public void unpack(OffsetValues saved) {
        byte[] packed = saved.packed();
        if (packed.length < Long.BYTES || Longs.fromByteArray(packed) != fingerprint) {
            return;
        }
        try (var in =
                new InflaterInputStream(new ByteArrayInputStream(packed, Long.BYTES, packed.length - Long.BYTES))) {
            ByteBuffer plain = ByteBuffer.wrap(in.readAllBytes());
            columns.forEach(column -> read(plain, column, saved));
        } catch (IOException e) {
            LOG.warn("the times of operators and outputs in offset metadata cannot be read, and start over", e);
        }
    }

    private static void read(ByteBuffer plain, Column column, OffsetValues saved) {
        long[] levels = new long[Byte.toUnsignedInt(plain.get()) + 1];
        for (int level = 1; level < levels.length; level++) {
            levels[level] = levels[level - 1] + Varints.read(plain);
        }
        for (String name : column.names) {
            int level = Byte.toUnsignedInt(plain.get());
            if (level > 0) {
                saved.put(name, levels[level]);
            }
        }
    }

    /** The values of one column. */
    private static final class Cells {
        private final Rounding rounding;
        private final List<@Nullable Long> values = new ArrayList<>();

        /** In ascending order. */
        private final long[] distinct;

        /** The indexes in {@code distinct}, the first and then by descending distance from the value before. */
        private final int[] byGap;

        Cells(Column column, OffsetValues cells) {
            this.rounding = column.rounding;
            column.names.forEach(name -> values.add(cells.find(name)));
            long[] sorted = values.stream()
                    .filter(Objects::nonNull)
                    .mapToLong(Objects::requireNonNull)
                    .distinct()
                    .sorted()
                    .toArray();
            this.distinct = sorted;
            this.byGap = IntStream.range(0, sorted.length)
                    .boxed()
                    .sorted(Comparator.comparingDouble(index -> index == 0
                            ? Double.NEGATIVE_INFINITY
                            : (double) sorted[index - 1] - (double) sorted[index]))
                    .mapToInt(Integer::intValue)
                    .toArray();
        }

        void writeTo(ByteArrayOutputStream out, int maxLevels) {
            int[] starts = Arrays.stream(byGap).limit(maxLevels).sorted().toArray();
            out.write(starts.length);
            long previous = 0;
            for (int level = 0; level < starts.length; level++) {
                int end = level + 1 < starts.length ? starts[level + 1] : distinct.length;
                long value = distinct[rounding == Rounding.DOWN ? starts[level] : end - 1];
                Varints.write(out, value - previous);
                previous = value;
            }
            for (Long value : values) {
                int found = value == null ? -1 : Arrays.binarySearch(starts, Arrays.binarySearch(distinct, value));
                out.write(found >= 0 ? found + 1 : -found - 1);
            }
        }
    }
}
