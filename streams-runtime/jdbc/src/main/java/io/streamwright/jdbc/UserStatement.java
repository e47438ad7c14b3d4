package io.streamwright.jdbc;

import io.streamwright.errors.InvalidConfigurationTransactionException;
import io.streamwright.processor.api.Record;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Types;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the user's statement for each record. */
record UserStatement<K extends @Nullable Object, V extends @Nullable Object>(String sql, StatementBinder<K, V> binder)
        implements Target<K, V> {
    private static final Logger LOG = LoggerFactory.getLogger(UserStatement.class);
    private static final Pattern EXPLAINABLE = Pattern.compile("(?i)\\s*(INSERT|UPDATE|DELETE|MERGE|REPLACE|WITH)\\b");
    private static final String PRIVILEGES = "SELECT, INSERT, UPDATE, DELETE";
    private static final Pattern PLAIN_NAME = Pattern.compile("(?:[\"`]?(\\w+)[\"`]?\\.)?[\"`]?(\\w+)[\"`]?");
    private static final Pattern TABLE =
            Pattern.compile("(?i)\\b(?:INTO|UPDATE|DELETE\\s+FROM)\\s+((?:\"[^\"]*\"|`[^`]*`|[\\w.$])+)");

    /** Lets the database plan the statement, which checks its tables, columns and grants without running it. */
    @Override
    public Batches<K, V> prepare(Transactions transactions) throws SQLException {
        try {
            if (EXPLAINABLE.matcher(sql).lookingAt()) {
                requireTransactional(transactions);
                transactions.rollBack(this::explain);
            }
        } catch (ConnectFailure e) {
            throw e;
        } catch (SQLException e) {
            checkFailed(e, transactions);
        }
        return this::write;
    }

    /** Checks the first table that the statement writes, if its name is plain. */
    private void requireTransactional(Transactions transactions) throws SQLException {
        Matcher written = TABLE.matcher(sql);
        Matcher name = PLAIN_NAME.matcher(written.find() ? written.group(1) : "");
        if (name.matches()) {
            new Schema(transactions, new TableName(Optional.ofNullable(name.group(1)), name.group(2)), PRIVILEGES)
                    .requireTransactional();
        }
    }

    private boolean explain(Session session) throws SQLException {
        try (PreparedStatement statement = session.prepare("EXPLAIN " + sql)) {
            int parameters = statement.getParameterMetaData().getParameterCount();
            for (int index = 1; index <= parameters; index++) {
                statement.setNull(index, Types.NULL);
            }
            return statement.execute();
        }
    }

    private void checkFailed(SQLException error, Transactions transactions) throws SQLException {
        Matcher written = TABLE.matcher(sql);
        String table = written.find() ? written.group(1) : "...";
        String remedy = switch (SqlErrors.kindOf(error)) {
            case NO_TABLE -> "Correct the name, or run: CREATE TABLE " + table + " (...);";
            case NO_COLUMN -> "Correct the name, or run: ALTER TABLE " + table + " ADD COLUMN ...;";
            case NO_UNIQUE_KEY -> "Run: CREATE UNIQUE INDEX ... ON " + table + " (...);";
            case NO_GRANT ->
                "As the owner, run: "
                        + transactions.rollBack(session -> session.dialect().grant(session, PRIVILEGES, table))
                        + ";";
            case SYNTAX -> "Correct the statement.";
            case MISCONFIGURED, BAD_VALUE, REFUSED ->
                ""; // may be due to the parameters, which are null and have no types
            case UNAVAILABLE, READ_ONLY, CONFLICT, CONNECTION_LOST -> throw error;
        };
        if (!remedy.isEmpty()) {
            throw new InvalidConfigurationTransactionException(
                    "the database refuses the statement \"" + sql + "\": " + SqlErrors.describe(error) + ". " + remedy,
                    error);
        }
        LOG.info("the statement \"{}\" cannot be checked before its first record: {}", sql, SqlErrors.describe(error));
    }

    private void write(Session session, List<Record<K, V>> records) throws SQLException {
        try (PreparedStatement statement = session.prepare(sql)) {
            for (Record<K, V> record : records) {
                statement.clearParameters(); // or one that the binder omits would keep the previous record's value
                try {
                    binder.bind(statement, record.key(), record.value());
                } catch (RuntimeException e) {
                    throw SqlErrors.ofUserCode(e);
                }
                statement.addBatch();
            }
            statement.executeBatch();
        }
    }
}
