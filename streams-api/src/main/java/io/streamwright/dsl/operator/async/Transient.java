package io.streamwright.dsl.operator.async;

import com.google.common.base.Throwables;
import java.io.EOFException;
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
import java.util.stream.Stream;
import org.apache.kafka.common.errors.RetriableException;

/** Recognizes the exceptions that say that a service could not be reached, and nothing about the record. */
final class Transient {
    private static final List<Class<? extends Throwable>> TYPES = List.of(
            TimeoutException.class,
            CancellationException.class,
            SocketException.class,
            InterruptedIOException.class,
            UnknownHostException.class,
            UnresolvedAddressException.class,
            ClosedChannelException.class,
            EOFException.class,
            RetriableException.class);

    /** Types of JDK modules that an application need not have. */
    private static final Set<String> NAMES = Set.of(
            "java.net.http.HttpTimeoutException", "java.sql.SQLTransientException", "java.sql.SQLRecoverableException");

    /** Channels report these as a plain {@link IOException}. */
    private static final Set<String> MESSAGES = Set.of("Broken pipe", "Connection reset by peer");

    private Transient() {}

    /** Returns whether an exception or one of its causes is of that kind. */
    static boolean isIn(Throwable error) {
        return Throwables.getCausalChain(error).stream().anyMatch(Transient::is);
    }

    private static boolean is(Throwable error) {
        return TYPES.stream().anyMatch(type -> type.isInstance(error))
                || (error instanceof IOException && MESSAGES.contains(String.valueOf(error.getMessage())))
                || Stream.<Class<?>>iterate(error.getClass(), Objects::nonNull, Class::getSuperclass)
                        .anyMatch(type -> NAMES.contains(type.getName()));
    }
}
