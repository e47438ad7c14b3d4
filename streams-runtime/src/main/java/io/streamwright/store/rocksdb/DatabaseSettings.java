package io.streamwright.store.rocksdb;

import com.google.common.collect.Maps;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.rocksdb.DBOptionsInterface;
import org.rocksdb.MutableDBOptionsInterface;
import org.rocksdb.Options;

/**
 * The values of the database-wide RocksDB options by name, captured to detect which of them a user's config setter
 * changes.
 */
record DatabaseSettings(Map<String, Object> values) {

    /** Captures the current values of the database-wide settings in {@code options}. */
    static DatabaseSettings in(Options options) {
        Map<String, Object> values = new TreeMap<>();
        for (Class<?> type : List.of(DBOptionsInterface.class, MutableDBOptionsInterface.class)) {
            for (Method getter : type.getMethods()) {
                if (isComparable(getter)) {
                    values.put(getter.getName(), valueOf(getter, options));
                }
            }
        }
        // For object-valued options, only presence is compared.
        values.put("rowCache", options.rowCache() != null);
        values.put("statistics", options.statistics() != null);
        values.put("writeBufferManager", options.writeBufferManager() != null);
        return new DatabaseSettings(values);
    }

    private static boolean isComparable(Method method) {
        Class<?> type = method.getReturnType();
        return method.getParameterCount() == 0
                && (type.isPrimitive() || type.isEnum() || type == String.class)
                && type != void.class;
    }

    private static Object valueOf(Method getter, Options options) {
        try {
            return String.valueOf(getter.invoke(options));
        } catch (IllegalAccessException e) {
            throw new IllegalStateException("RocksDB does not let " + getter + " be called", e);
        } catch (InvocationTargetException e) {
            if (e.getCause() instanceof UnsatisfiedLinkError) {
                return ""; // the getter has no native implementation
            }
            throw new IllegalStateException("RocksDB's " + getter + " failed", e.getCause());
        }
    }

    /** Returns the names of the RocksDB options that have a different value in {@code later}. */
    List<String> changedIn(DatabaseSettings later) {
        return List.copyOf(
                Maps.difference(values, later.values).entriesDiffering().keySet());
    }
}
