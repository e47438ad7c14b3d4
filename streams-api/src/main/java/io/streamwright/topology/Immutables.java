package io.streamwright.topology;

import com.google.common.collect.Sets;
import com.google.common.primitives.Primitives;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.util.Arrays;
import java.util.Set;
import java.util.UUID;

/** Recognizes objects that user code cannot change: numbers, strings, enums, and records that consist of such. */
public final class Immutables {
    private static final Set<Class<?>> KNOWN = Set.of(
            String.class,
            BigDecimal.class,
            BigInteger.class,
            UUID.class,
            Instant.class,
            Duration.class,
            LocalDate.class);

    private static final ClassValue<Boolean> BY_CLASS = new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
            return isImmutable(type, Set.of());
        }
    };

    private Immutables() {}

    public static boolean include(Object object) {
        return BY_CLASS.get(object.getClass());
    }

    /** Returns whether a type is primitive, or a known value class of the JDK. */
    public static boolean isPlainValue(Class<?> type) {
        return Primitives.unwrap(type).isPrimitive() || KNOWN.contains(type);
    }

    private static boolean isImmutable(Class<?> type, Set<Class<?>> enclosing) {
        if (isPlainValue(type) || type.isEnum()) {
            return true;
        }
        return type.isRecord()
                && !enclosing.contains(type)
                && Arrays.stream(type.getRecordComponents())
                        .allMatch(part -> isImmutable(part.getType(), Sets.union(enclosing, Set.of(type))));
    }
}
