package io.streamwright.topology;

import com.google.common.collect.Iterables;
import com.google.common.graph.Traverser;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.UnresolvedAddressException;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.TimeoutException;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;
import org.apache.kafka.common.errors.RetriableException;

/**
 * Recognizes the exceptions that say that a service could not be reached, and raise a {@link Suspicion}.
 *
 * <p>The type of an {@link IOException} says little: HTTP clients throw plain ones for lost streams, and an {@code EOFException} can mean
 * a closed connection or a truncated record. So such an exception is one of the network if networking code has thrown it, or defines it.
 */
public final class NetworkFailures {
    private static final List<Class<? extends Throwable>> TYPES = List.of(
            TimeoutException.class,
            CancellationException.class,
            SocketException.class,
            InterruptedIOException.class,
            UnknownHostException.class,
            UnresolvedAddressException.class,
            ClosedChannelException.class,
            SSLException.class,
            RetriableException.class);

    /** Types of JDK modules that an application need not have. */
    private static final Set<String> NAMES = Set.of(
            "java.net.http.HttpTimeoutException", "java.sql.SQLTransientException", "java.sql.SQLRecoverableException");

    /**
     * The classes and methods that move bytes in the JDK and in common HTTP clients. It omits those that report the status of a response,
     * and {@code HttpClientImpl}, which wraps any error of a body handler.
     */
    private static final Pattern NETWORKING_CODE = Pattern.compile(
            "jdk\\.internal\\.net\\.http\\.(?!HttpClientImpl\\.)|sun\\.security\\.ssl\\.|sun\\.nio\\.ch\\.\\w*Socket"
                    + "|sun\\.net\\.www\\.(http\\.|MeteredStream|protocol\\.http\\.HttpURLConnection(\\$|\\.write))"
                    + "|okhttp3\\.internal\\.|org\\.apache\\.http\\.impl\\.(io|conn)\\."
                    + "|org\\.apache\\.hc\\.core5\\.|io\\.netty\\.(channel|handler)\\.|reactor\\.netty\\.");

    /** The system's messages, which also identify an exception that was copied without its stack trace. */
    private static final Set<String> MESSAGES = Set.of("Broken pipe", "Connection reset by peer");

    /**
     * SQLSTATEs, by which drivers with one exception type tell errors apart: a lost connection (but not a rejected one), a
     * deadlock or serialization failure, a lack of resources, a shutdown or cancellation, a read-only server during a
     * failover, a session or lock timeout, and an I/O error.
     */
    private static final Pattern SQL_STATES =
            Pattern.compile("(?!08004|40002)(08|40|53|57)...|25006|25P03|55P03|58030");

    /** The same conditions in MariaDB and MySQL, which report them under these general states with a code of their own. */
    private static final Set<String> MYSQL_STATES = Set.of("HY000", "HY001", "70100", "42000", "08004");

    private static final Set<Integer> MYSQL_CODES = Set.of(
            1021, 1030, 1037, 1040, 1041, 1114, 1203, 1205, 1226, 1290, 1317, 1836, 1927, 1969, 3024, 3572, 4031);

    /** The same in SQLite, which has no states. */
    private static final Set<Integer> SQLITE_CODES = Set.of(5, 6, 7, 9, 10, 13, 15);

    private NetworkFailures() {}

    /** Returns whether an exception is of that kind, or holds one. A client that tries several addresses suppresses their errors. */
    public static boolean isIn(Throwable error) {
        return Iterables.any(Traverser.forGraph(NetworkFailures::heldBy).breadthFirst(error), NetworkFailures::is);
    }

    private static List<Throwable> heldBy(Throwable error) {
        return Stream.concat(Stream.ofNullable(error.getCause()), Stream.of(error.getSuppressed()))
                .toList();
    }

    private static boolean is(Throwable error) {
        return TYPES.stream().anyMatch(type -> type.isInstance(error))
                || (error instanceof IOException failure && isOfConnection(failure))
                || Stream.<Class<?>>iterate(error.getClass(), Objects::nonNull, Class::getSuperclass)
                        .anyMatch(type -> NAMES.contains(type.getName())
                                || (type.getName().equals("java.sql.SQLException") && hasTransientState(type, error)));
    }

    private static boolean isOfConnection(IOException error) {
        Stream<String> thrower =
                Stream.of(error.getStackTrace()).limit(1).map(top -> top.getClassName() + "." + top.getMethodName());
        return MESSAGES.contains(String.valueOf(error.getMessage()))
                || Stream.concat(thrower, Stream.of(error.getClass().getName())) // Netty omits stack traces
                        .anyMatch(code -> NETWORKING_CODE.matcher(code).lookingAt());
    }

    private static boolean hasTransientState(Class<?> sqlException, Throwable error) {
        try {
            String state = (String) sqlException.getMethod("getSQLState").invoke(error);
            Integer code = (Integer) sqlException.getMethod("getErrorCode").invoke(error);
            return state == null
                    ? SQLITE_CODES.contains(code)
                    : SQL_STATES.matcher(state).matches()
                            || (MYSQL_STATES.contains(state) && MYSQL_CODES.contains(code));
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("cannot read the state of " + error, e);
        }
    }
}
