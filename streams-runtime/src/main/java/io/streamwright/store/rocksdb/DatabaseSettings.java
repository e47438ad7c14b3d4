package io.streamwright.store.rocksdb;

import com.google.common.base.CaseFormat;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import org.rocksdb.DBOptions;
import org.rocksdb.DBOptionsInterface;
import org.rocksdb.MutableDBOptionsInterface;
import org.rocksdb.Options;

/**
 * Passes the database-wide options of config setters on to the database that the stores of a task share.
 *
 * <p><b>Rule: an option applies if it concerns only resources or diagnostics, and the first store that changes it decides.</b>
 * Recovery depends on many of the others, so an option that is not known here is ignored.
 *
 * <p>Confined to the task's thread.
 */
final class DatabaseSettings {
    private static final Set<String> APPLICABLE = Set.of(
            "adviseRandomOnOpen",
            "bytesPerSync",
            "compactionReadaheadSize",
            "delayedWriteRate",
            "infoLogLevel",
            "keepLogFileNum",
            "logFileTimeToRoll",
            "maxBackgroundCompactions",
            "maxBackgroundFlushes",
            "maxBackgroundJobs",
            "maxFileOpeningThreads",
            "maxLogFileSize",
            "maxManifestFileSize",
            "maxOpenFiles",
            "maxSubcompactions",
            "statsDumpPeriodSec",
            "strictBytesPerSync",
            "tableCacheNumshardbits",
            "useDirectIoForFlushAndCompaction",
            "useDirectReads",
            "useFsync");

    private final DBOptions database;
    private final Map<String, Object> chosen = new HashMap<>();

    DatabaseSettings(DBOptions database) {
        this.database = database;
    }

    DBOptions options() {
        return database;
    }

    /** Sets an option, and returns true, unless it was given another value before. */
    boolean choose(String name, Object value, Consumer<DBOptions> set) {
        if (chosen.putIfAbsent(name, value) == null) {
            set.accept(database);
        }
        return value.equals(chosen.get(name));
    }

    /** Returns the options that are numbers, flags or names, by their getters. */
    static Map<Method, Object> valuesIn(Options options) {
        Map<Method, Object> values = new HashMap<>();
        for (Class<?> type : List.of(DBOptionsInterface.class, MutableDBOptionsInterface.class)) {
            for (Method getter : type.getMethods()) {
                if (isComparable(getter)) {
                    values.put(getter, valueOf(getter, options));
                }
            }
        }
        return values;
    }

    private static boolean isComparable(Method method) {
        Class<?> type = method.getReturnType();
        return method.getParameterCount() == 0
                && (type.isPrimitive() || type.isEnum() || type == String.class)
                && type != void.class;
    }

    private static Object valueOf(Method getter, Options options) {
        try {
            return Objects.requireNonNullElse(getter.invoke(options), "");
        } catch (IllegalAccessException e) {
            throw new IllegalStateException("RocksDB does not let " + getter + " be called", e);
        } catch (InvocationTargetException e) {
            if (e.getCause() instanceof UnsatisfiedLinkError) {
                return ""; // the getter has no native implementation
            }
            throw new IllegalStateException("RocksDB's " + getter + " failed", e.getCause());
        }
    }

    /** Applies the values that a setter has changed since {@code before}, and returns the names of those that are ignored. */
    List<String> applyChanges(Map<Method, Object> before, Options options) {
        List<String> ignored = new ArrayList<>();
        valuesIn(options).forEach((getter, value) -> {
            if (!value.equals(before.get(getter)) && !apply(getter, value)) {
                ignored.add(getter.getName());
            }
        });
        return ignored;
    }

    private boolean apply(Method getter, Object value) {
        return APPLICABLE.contains(getter.getName())
                && choose(getter.getName(), value, target -> set(target, getter, value));
    }

    private static void set(DBOptions target, Method getter, Object value) {
        String setter = "set" + CaseFormat.LOWER_CAMEL.to(CaseFormat.UPPER_CAMEL, getter.getName());
        try {
            DBOptions.class.getMethod(setter, getter.getReturnType()).invoke(target, value);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("RocksDB's " + setter + " failed", e);
        }
    }
}
