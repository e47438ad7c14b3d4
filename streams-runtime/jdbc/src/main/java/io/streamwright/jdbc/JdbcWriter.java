package io.streamwright.jdbc;

import static java.util.Objects.requireNonNull;

import io.streamwright.errors.ApplicationRecoverableTransactionException;
import io.streamwright.errors.ErrorCategory;
import io.streamwright.processor.api.Record;
import io.streamwright.sink.RecordRejectedBySinkException;
import io.streamwright.sink.SinkPosition;
import io.streamwright.sink.SinkSystem;
import io.streamwright.sink.SinkWriter;
import java.sql.SQLException;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Commits each batch of a partition together with its position. Its calls must not overlap.
 *
 * <p><b>Rule:</b> an error blames a record only if the database accepts other work. Its code proves nothing: PostgreSQL has the same
 * one for an oversized key and for refusing all writes, and a replica that lags lacks the row that a foreign key needs. So a single
 * record is rejected only if it fails twice, each time after its position was moved, and a write without it commits in between.
 * The rejection of a larger batch only makes the task halve it.
 */
final class JdbcWriter<K extends @Nullable Object, V extends @Nullable Object> implements SinkWriter<K, V> {
    private final Transactions transactions;
    private final Target.Batches<K, V> batches;
    private final Optional<SinkPosition> opened;
    private Positions.Claim claim;

    JdbcWriter(Transactions transactions, Target.Batches<K, V> batches, Positions.Claim claim) {
        this.transactions = transactions;
        this.batches = batches;
        this.opened = claim.position();
        this.claim = claim;
    }

    @Override
    public Optional<SinkPosition> position() {
        return opened;
    }

    @Override
    public OptionalLong targetId() {
        return batches.table().map(TableIdentity::id).orElse(OptionalLong.empty());
    }

    @Override
    public void write(List<Record<K, V>> records, SinkPosition next) {
        commit(records.isEmpty() ? List.of() : List.of(new SinkSystem.Run<>(this, records)), Map.of(this, next));
    }

    /** Implements {@link SinkSystem#write}. */
    static void commit(List<SinkSystem.Run<?, ?>> runs, Map<SinkWriter<?, ?>, SinkPosition> next) {
        List<JdbcWriter<?, ?>> writers = next.keySet().stream()
                .<JdbcWriter<?, ?>>map(writer -> (JdbcWriter<?, ?>) writer)
                .toList();
        Function<JdbcWriter<?, ?>, Optional<SinkPosition>> advanced =
                writer -> Optional.of(requireNonNull(next.get(writer)));
        try {
            attempt(writers, runs, advanced);
        } catch (RecordRejectedBySinkException e) {
            if (runs.stream().mapToInt(run -> run.records().size()).sum() > 1) {
                throw e;
            }
            attempt(writers, List.of(), writer -> writer.claim.position());
            attempt(writers, runs, advanced);
        }
    }

    /** Runs one transaction, under the longest timeout that one of the writers has. */
    private static void attempt(
            List<JdbcWriter<?, ?>> writers,
            List<SinkSystem.Run<?, ?>> runs,
            Function<JdbcWriter<?, ?>, Optional<SinkPosition>> next) {
        Transactions transactions = writers.stream()
                .map(writer -> writer.transactions)
                .max(Comparator.comparingInt(Transactions::timeoutSeconds))
                .orElseThrow();
        boolean hasStatement = runs.stream()
                .anyMatch(
                        run -> ((JdbcWriter<?, ?>) run.writer()).batches.table().isEmpty());
        Map<JdbcWriter<?, ?>, Positions.Claim> moved = new HashMap<>();
        try {
            transactions
                    .commit(hasStatement, session -> {
                        // First, so that a writer that holds any lock also holds the position, where its successor
                        // finds it.
                        for (JdbcWriter<?, ?> writer : writers) {
                            moved.put(writer, writer.move(session, next.apply(writer)));
                        }
                        for (SinkSystem.Run<?, ?> run : runs) {
                            writeRun(session, run);
                        }
                        Positions.confirm(session, moved.values());
                        return moved;
                    })
                    .forEach((writer, committed) -> writer.claim = committed);
        } catch (SQLException e) {
            boolean reachedRecords = moved.size() == writers.size() && !runs.isEmpty();
            throw reachedRecords && SqlErrors.kindOf(e) == SqlErrors.Kind.BAD_RECORD
                    ? new RecordRejectedBySinkException(SqlErrors.describe(e), e)
                    : SqlErrors.translate(e);
        }
    }

    /** A table that is gone or has changed is checked, and possibly created, by the next opening. */
    private Positions.Claim move(Session session, Optional<SinkPosition> next) throws SQLException {
        try {
            Positions.Claim moved = Positions.move(session, claim, next);
            Optional<TableIdentity> table = batches.table();
            if (table.isPresent() && table.get().revision(session).isEmpty()) {
                throw new ApplicationRecoverableTransactionException(
                        "table " + table.get().name() + " was altered or replaced, and is checked again");
            }
            return moved;
        } catch (SQLException e) {
            if (SqlErrors.kindOf(e) == SqlErrors.Kind.NO_TABLE) {
                throw ErrorCategory.APPLICATION_RECOVERABLE.exception(SqlErrors.describe(e), e);
            }
            throw e;
        }
    }

    private static <K extends @Nullable Object, V extends @Nullable Object> void writeRun(
            Session session, SinkSystem.Run<K, V> run) throws SQLException {
        ((JdbcWriter<K, V>) run.writer()).batches.write(session, run.records());
    }
}
