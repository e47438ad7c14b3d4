package io.streamwright.jdbc;

import com.google.common.primitives.Primitives;
import java.math.BigDecimal;
import java.sql.Types;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.util.Arrays;
import java.util.List;

/** The kinds of values that a mirrored table can hold. */
enum ColumnType {
    TEXT(Types.VARCHAR, String.class, Enum.class),
    UUID(Types.VARCHAR, java.util.UUID.class),
    BOOLEAN(Types.BOOLEAN, Boolean.class),
    INTEGER(Types.INTEGER, Short.class, Integer.class),
    BIGINT(Types.BIGINT, Long.class),
    DOUBLE(Types.DOUBLE, Float.class, Double.class),
    DECIMAL(Types.NUMERIC, BigDecimal.class),
    INSTANT(Types.TIMESTAMP, Instant.class),
    DATE(Types.DATE, LocalDate.class),
    DATE_TIME(Types.TIMESTAMP, LocalDateTime.class),
    BYTES(Types.VARBINARY, byte[].class);

    private final int jdbcType;

    @SuppressWarnings("ImmutableEnumChecker") // List.of is immutable
    private final List<Class<?>> classes;

    ColumnType(int jdbcType, Class<?>... classes) {
        this.jdbcType = jdbcType;
        this.classes = List.of(classes);
    }

    static ColumnType of(Class<?> type, String column) {
        return Arrays.stream(values())
                .filter(known -> known.classes.stream().anyMatch(one -> one.isAssignableFrom(Primitives.wrap(type))))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("column " + column + " cannot hold a " + type.getName()
                        + ". Convert it, as in column(name, String.class, value -> ...), join several columns with"
                        + " and(), or use columnsOf() for a record"));
    }

    int jdbcType() {
        return jdbcType;
    }
}
