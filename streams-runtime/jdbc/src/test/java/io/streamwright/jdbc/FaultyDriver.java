package io.streamwright.jdbc;

import com.google.common.reflect.Reflection;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import javax.sql.DataSource;

/**
 * Stands between a real driver and its pool, or the sink, and makes calls fail while the connection stays alive. Its errors have no
 * SQLSTATE, so a pool keeps the connection. Thread-safe.
 */
final class FaultyDriver {
    private final String url;
    private final Map<String, CompletableFuture<Boolean>> before = new ConcurrentHashMap<>();
    private final Map<String, CompletableFuture<Boolean>> after = new ConcurrentHashMap<>();
    private final AtomicInteger errors = new AtomicInteger();

    FaultyDriver(String url) {
        this.url = url;
    }

    @SuppressWarnings("ReferenceEquality") // a proxy equals only itself
    DataSource dataSource() {
        return Reflection.newProxy(DataSource.class, (self, method, arguments) -> switch (method.getName()) {
            case "getConnection" -> {
                strike(before, method);
                yield faulty(Connection.class, connect());
            }
            case "getLoginTimeout" -> 30; // so that a pool that closes waits for the connections that it is opening
            case "hashCode" -> 0;
            case "equals" -> self == arguments[0];
            case "setLoginTimeout" -> null;
            case "toString" -> "faulty driver";
            default -> throw new UnsupportedOperationException(method.getName());
        });
    }

    private Connection connect() throws SQLException {
        try {
            return DriverManager.getConnection(url);
        } catch (SQLException e) {
            errors.incrementAndGet();
            throw e;
        }
    }

    /** Makes the next call of a data source's, connection's or statement's method fail without effect. */
    CompletableFuture<Boolean> failInsteadOf(String method) {
        return before.computeIfAbsent(method, _ -> new CompletableFuture<>());
    }

    /** Makes the next call of a connection's or statement's method fail after it has taken effect. */
    CompletableFuture<Boolean> failAfter(String method) {
        return after.computeIfAbsent(method, _ -> new CompletableFuture<>());
    }

    /** Returns how many calls the real driver has failed. */
    int errors() {
        return errors.get();
    }

    @SuppressWarnings("ReferenceEquality") // a proxy equals only itself
    private <T> T faulty(Class<T> type, T real) {
        return Reflection.newProxy(type, (self, method, arguments) -> {
            if (method.getName().equals("equals")) {
                return self == arguments[0];
            }
            strike(before, method);
            Object result;
            try {
                result = method.invoke(real, arguments);
            } catch (InvocationTargetException e) {
                errors.incrementAndGet();
                throw e.getCause();
            }
            strike(after, method);
            return method.getName().equals("prepareStatement")
                    ? faulty(PreparedStatement.class, (PreparedStatement) result)
                    : result;
        });
    }

    private static void strike(Map<String, CompletableFuture<Boolean>> faults, Method method) throws SQLException {
        CompletableFuture<Boolean> fault = faults.remove(method.getName());
        if (fault != null) {
            fault.complete(true);
            throw new SQLException("injected failure of " + method.getName());
        }
    }
}
