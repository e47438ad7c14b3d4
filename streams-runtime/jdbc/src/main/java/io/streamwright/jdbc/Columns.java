package io.streamwright.jdbc;

import static com.google.common.base.Preconditions.checkArgument;
import static java.util.Objects.requireNonNull;

import com.google.common.base.CaseFormat;
import io.streamwright.kstream.Windowed;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.time.Instant;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Maps a key or value to columns of a {@link MirroredTable}. Immutable.
 *
 * <p>A column may hold a {@code String}, enum, {@code UUID}, {@code boolean}, {@code short}, {@code int}, {@code long},
 * {@code float}, {@code double}, {@code BigDecimal}, {@code Instant}, {@code LocalDate}, {@code LocalDateTime} or {@code
 * byte[]}. A name matches the table's column of exactly that name, or else the one that differs only in case and
 * underscores. All methods throw {@link IllegalArgumentException} for another type, or for a name that occurs twice.
 */
public final class Columns<T> {
    private final List<Column<T>> all;

    private Columns(List<Column<T>> all) {
        Set<String> names = new HashSet<>();
        all.forEach(column -> checkArgument(names.add(column.name()), "column %s is named twice", column.name()));
        this.all = all;
    }

    /** Returns one column that holds the whole key or value. */
    public static <T> Columns<T> column(String name, Class<T> type) {
        return column(name, type, whole -> whole);
    }

    /** Returns one column that holds a part of the key or value. */
    public static <T, P> Columns<T> column(
            String name, Class<P> type, Function<? super T, ? extends @Nullable P> part) {
        return new Columns<>(List.of(Column.<T>of(name, type, requireNonNull(part, "part cannot be null")::apply)));
    }

    /** Returns a column for each component of a Java record. The component {@code soldAt} gives the column {@code sold_at}. */
    public static <T extends Record> Columns<T> columnsOf(Class<T> type) {
        checkArgument(type.getRecordComponents().length > 0, "%s has no components", type.getName());
        return new Columns<>(Arrays.stream(type.getRecordComponents())
                .map(Columns::<T>columnOf)
                .toList());
    }

    private static <T> Column<T> columnOf(RecordComponent component) {
        Method accessor = component.getAccessor();
        accessor.setAccessible(true); // the record need not be public
        return Column.of(
                CaseFormat.LOWER_CAMEL.to(CaseFormat.LOWER_UNDERSCORE, component.getName()),
                component.getType(),
                record -> read(accessor, record));
    }

    private static @Nullable Object read(Method accessor, Object record) {
        try {
            return accessor.invoke(accessor.getDeclaringClass().cast(record));
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("cannot read " + accessor, e);
        }
    }

    /** Returns the columns of a windowed table's key: those of the plain key, {@code window_start} and {@code window_end}. */
    public static <K> Columns<Windowed<K>> windowed(Columns<K> key) {
        return new Columns<Windowed<K>>(key.all.stream()
                        .map(column -> column.<Windowed<K>>after(Windowed::key))
                        .toList())
                .and(column(
                        "window_start",
                        Instant.class,
                        windowed -> windowed.window().startTime()))
                .and(column(
                        "window_end",
                        Instant.class,
                        windowed -> windowed.window().endTime()));
    }

    /** Returns these columns, followed by others. */
    public Columns<T> and(Columns<T> others) {
        return new Columns<>(Stream.concat(all.stream(), others.all.stream()).toList());
    }

    List<Column<T>> list() {
        return all;
    }
}
