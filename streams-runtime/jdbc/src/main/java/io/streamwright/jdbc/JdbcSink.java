package io.streamwright.jdbc;

import io.streamwright.errors.ApplicationRecoverableTransactionException;
import io.streamwright.processor.api.Record;
import io.streamwright.sink.SinkSystem;
import io.streamwright.sink.SinkWriter;
import io.streamwright.sink.TransactionalSink;
import java.sql.SQLException;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/** Opens the writers of a {@link Target}, which it checks at first and whenever a table has changed. Thread-safe. */
final class JdbcSink<K extends @Nullable Object, V extends @Nullable Object> implements TransactionalSink<K, V> {
    private static final int MAX_CHECKS = 3;

    private final Transactions transactions;
    private final Positions positions;
    private final Target<K, V> target;
    private final int concurrency;
    private final Optional<SinkSystem> system;

    /** The latest of the {@link Controls} that the target has accepted from any writer. */
    private final AtomicReference<@Nullable Record<K, V>> accepted = new AtomicReference<>();

    /** Null until the target has been checked. Guarded by this sink. */
    private Target.@Nullable Batches<K, V> prepared;

    JdbcSink(
            Transactions transactions,
            Positions positions,
            Target<K, V> target,
            int concurrency,
            Optional<SinkSystem> system) {
        this.transactions = transactions;
        this.positions = positions;
        this.target = target;
        this.concurrency = concurrency;
        this.system = system;
    }

    @Override
    public int concurrency() {
        return concurrency;
    }

    @Override
    public Optional<SinkSystem> system() {
        return system;
    }

    @Override
    public SinkWriter<K, V> open(TopicPartition partition) {
        return withPrepared(
                (batches, revision) -> new JdbcWriter<>(transactions, batches, positions.claim(partition), accepted));
    }

    @Override
    public void check() {
        var _ = revision();
    }

    /** Returns the {@link TableIdentity#revision} of a mirrored table. */
    long revision() {
        return withPrepared((batches, revision) -> revision);
    }

    private <T> T withPrepared(Use<K, V, T> use) {
        try {
            Target.Batches<K, V> outdated = null;
            for (int attempt = 0; attempt < MAX_CHECKS; attempt++) {
                Target.Batches<K, V> batches = prepare(outdated);
                Optional<T> result = ifCurrent(batches, use);
                if (result.isPresent()) {
                    return result.get();
                }
                outdated = batches;
            }
            throw new ApplicationRecoverableTransactionException(
                    "the sink's tables keep changing while it checks them");
        } catch (SQLException e) {
            throw SqlErrors.translate(e);
        }
    }

    private synchronized Target.Batches<K, V> prepare(Target.@Nullable Batches<K, V> outdated) throws SQLException {
        if (prepared == null || prepared.equals(outdated)) {
            positions.prepare();
            prepared = target.prepare(transactions);
        }
        return prepared;
    }

    /** Returns empty if a table has changed or is gone, as it can be when the database has lost commits. */
    private <T> Optional<T> ifCurrent(Target.Batches<K, V> batches, Use<K, V, T> use) throws SQLException {
        try {
            Optional<TableIdentity> table = batches.table();
            OptionalLong revision =
                    table.isPresent() ? transactions.rollBack(table.get()::revision) : OptionalLong.of(0);
            return revision.isPresent() ? Optional.of(use.apply(batches, revision.getAsLong())) : Optional.empty();
        } catch (SQLException e) {
            if (SqlErrors.kindOf(e) == SqlErrors.Kind.NO_TABLE) {
                return Optional.empty();
            }
            throw e;
        }
    }

    private interface Use<K extends @Nullable Object, V extends @Nullable Object, T> {
        T apply(Target.Batches<K, V> batches, long revision) throws SQLException;
    }
}
