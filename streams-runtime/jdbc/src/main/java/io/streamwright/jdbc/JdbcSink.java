package io.streamwright.jdbc;

import io.streamwright.processor.api.Record;
import io.streamwright.sink.SinkPosition;
import io.streamwright.sink.SinkWriter;
import io.streamwright.sink.TransactionalSink;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/** Commits each batch of a {@link Target} together with its position. Thread-safe. */
final class JdbcSink<K extends @Nullable Object, V extends @Nullable Object> implements TransactionalSink<K, V> {
    private final Transactions transactions;
    private final Positions positions;
    private final Target<K, V> target;
    private final int concurrency;

    /** Null until the target has been checked. Guarded by this sink. */
    private Target.@Nullable Batches<K, V> prepared;

    JdbcSink(Transactions transactions, Positions positions, Target<K, V> target, int concurrency) {
        this.transactions = transactions;
        this.positions = positions;
        this.target = target;
        this.concurrency = concurrency;
    }

    @Override
    public int concurrency() {
        return concurrency;
    }

    @Override
    public SinkWriter<K, V> open(TopicPartition partition) {
        try {
            return new Writer(prepare(), positions.claim(partition));
        } catch (SQLException e) {
            throw SqlErrors.translate(e);
        }
    }

    private synchronized Target.Batches<K, V> prepare() throws SQLException {
        if (prepared == null) {
            positions.prepare();
            prepared = target.prepare(transactions);
        }
        return prepared;
    }

    private final class Writer implements SinkWriter<K, V> {
        private final Target.Batches<K, V> batches;
        private final Optional<SinkPosition> opened;
        private Positions.Claim claim;

        Writer(Target.Batches<K, V> batches, Positions.Claim claim) {
            this.batches = batches;
            this.opened = claim.position();
            this.claim = claim;
        }

        @Override
        public Optional<SinkPosition> position() {
            return opened;
        }

        @Override
        public void write(List<Record<K, V>> records, SinkPosition next) {
            try {
                claim = transactions.commit(session -> {
                    // First, so that a writer that holds any lock also holds the position, where its successor finds
                    // it.
                    Positions.Claim moved = Positions.move(session, claim, next);
                    if (!records.isEmpty()) {
                        batches.write(session, records);
                    }
                    return moved;
                });
            } catch (SQLException e) {
                throw SqlErrors.translate(e);
            }
        }
    }
}
