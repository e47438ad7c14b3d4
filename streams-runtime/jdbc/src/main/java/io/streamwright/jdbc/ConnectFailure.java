package io.streamwright.jdbc;

import com.google.common.base.Throwables;
import java.io.IOException;
import java.sql.SQLException;
import java.sql.SQLRecoverableException;
import java.sql.SQLTransientException;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * A connection could not be opened. Drivers and pools quote their URL in such errors, so this exception has their text
 * without credentials, and not the original as its cause.
 */
final class ConnectFailure extends SQLException {
    private static final long serialVersionUID = 1L;

    /** A password may contain spaces, so everything after a URL or a secret's name is dropped. */
    private static final Pattern SECRETS =
            Pattern.compile("(?is)(jdbc:[a-z]+:|[a-z]+://|(?:password|pwd|secret|token)\\w*\\s*=).*");

    private final boolean isTemporary;

    /** Creates the exception. {@code hasConnected} tells whether the same source has given a connection before. */
    ConnectFailure(Exception failure, boolean hasConnected) {
        this(Throwables.getCausalChain(failure), hasConnected);
        setStackTrace(failure.getStackTrace());
    }

    private ConnectFailure(List<Throwable> causes, boolean hasConnected) {
        super(
                "cannot connect: "
                        + causes.stream().map(ConnectFailure::describe).collect(Collectors.joining(", caused by ")),
                firstSqlError(causes).map(SQLException::getSQLState).orElse(null),
                firstSqlError(causes).map(SQLException::getErrorCode).orElse(0));
        this.isTemporary = hasConnected
                || causes.stream()
                        .anyMatch(cause -> cause instanceof IOException
                                || cause instanceof SQLTransientException
                                || cause instanceof SQLRecoverableException);
    }

    private static String describe(Throwable cause) {
        return SECRETS.matcher(cause.toString()).replaceFirst("$1...");
    }

    /** Skips the wrappers of a pool, which have neither state nor code. */
    private static Optional<SQLException> firstSqlError(List<Throwable> causes) {
        return causes.stream()
                .filter(SQLException.class::isInstance)
                .map(SQLException.class::cast)
                .filter(error -> error.getSQLState() != null || error.getErrorCode() != 0)
                .findFirst();
    }

    /** Returns whether the settings have worked before, or the network or a busy pool is among the causes. */
    boolean isTemporary() {
        return isTemporary;
    }
}
