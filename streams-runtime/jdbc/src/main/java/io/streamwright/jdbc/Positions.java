package io.streamwright.jdbc;

import com.google.common.collect.ImmutableMap;
import com.google.common.collect.Iterables;
import io.streamwright.errors.ApplicationRecoverableTransactionException;
import io.streamwright.sink.SinkPosition;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;

/**
 * The table with the position of each partition of each sink.
 *
 * <p>Opening a partition and writing to it both change the row's epoch, and a write must find the epoch and the
 * offset that its writer saw last. That one check fences an earlier owner, and notices a database that went back in time,
 * as after a failover to a replica that lagged.
 *
 * <p><b>Rule:</b> a write moves its positions before its records, to a random epoch, and commits only if its last statement still
 * finds that epoch. An earlier answer proves nothing: a driver may have replayed all or the end of the transaction on another
 * server since, without comparing the results. No other transaction has that epoch. Thread-safe.
 */
final class Positions {
    static final String TABLE = "streamwright_positions";
    static final String OF_PARTITION = "topic = ? AND topic_partition = ?";

    /** Leaves room for the openings that raise an epoch. */
    private static final long MAX_RANDOM_EPOCH = Long.MAX_VALUE / 2;

    private final Transactions transactions;

    Positions(Transactions transactions) {
        this.transactions = transactions;
    }

    /** Creates the table if it is missing, and checks the grants on it. */
    synchronized void prepare() throws SQLException {
        Schema schema = new Schema(transactions, new TableName(Optional.empty(), TABLE), "SELECT, INSERT, UPDATE");
        Dialect dialect = transactions.dialect();
        schema.require(
                "CREATE TABLE IF NOT EXISTS " + TABLE + " (topic " + dialect.typeName(ColumnType.TEXT, true)
                        + " NOT NULL, topic_partition INTEGER NOT NULL, epoch BIGINT NOT NULL, next_offset BIGINT,"
                        + " lineage VARCHAR(100), PRIMARY KEY (topic, topic_partition))" + dialect.tableOptions(),
                true);
        schema.requireGrants(session -> session.query("EXPLAIN " + claimSql(dialect), row -> 1, "", 0));
    }

    /** Returns the statement that inserts a row or raises its epoch, and so locks it. */
    static String claimSql(Dialect dialect) {
        return "INSERT INTO " + TABLE + " (topic, topic_partition, epoch) VALUES (?, ?, 1) "
                + dialect.onConflict(List.of("topic", "topic_partition")) + " epoch = " + TABLE + ".epoch + 1";
    }

    /** Fences the earlier writers of a partition. It waits for a transaction that one of them has open, or ends it. */
    Claim claim(TopicPartition partition) throws SQLException {
        return transactions.commit(session -> {
            session.dialect().endStalledWriter(session, partition);
            session.update(claimSql(session.dialect()), partition.topic(), partition.partition());
            return Iterables.getOnlyElement(session.query(
                    "SELECT epoch, next_offset, lineage FROM " + TABLE + " WHERE " + OF_PARTITION,
                    row -> {
                        long offset = row.getLong(2);
                        return new Claim(
                                partition,
                                row.getLong(1),
                                Optional.ofNullable(row.getString(3))
                                        .map(lineage -> new SinkPosition(offset, lineage)));
                    },
                    partition.topic(),
                    partition.partition()));
        });
    }

    Map<Integer, SinkPosition> read(String topic) throws SQLException {
        return ImmutableMap.copyOf(transactions.<List<Map.Entry<Integer, SinkPosition>>>rollBack(session ->
                session.query(
                        "SELECT topic_partition, next_offset, lineage FROM " + TABLE
                                + " WHERE topic = ? AND lineage IS NOT NULL",
                        row -> Map.entry(row.getInt(1), new SinkPosition(row.getLong(2), row.getString(3))),
                        topic)));
    }

    /** Stores a position in the open transaction, and locks it. Takes an empty one only if the partition has none yet. */
    static Claim move(Session session, Claim claim, Optional<SinkPosition> next) throws SQLException {
        TopicPartition partition = claim.partition();
        long epoch = ThreadLocalRandom.current().nextLong(MAX_RANDOM_EPOCH);
        int rows = session.update(
                "UPDATE " + TABLE + " SET epoch = ?, next_offset = ?, lineage = ? WHERE " + OF_PARTITION
                        + " AND epoch = ? AND COALESCE(next_offset, -1) = ?",
                epoch,
                next.map(SinkPosition::offset).orElse(null),
                next.map(SinkPosition::lineage).orElse(null),
                partition.topic(),
                partition.partition(),
                claim.epoch(),
                claim.position().map(SinkPosition::offset).orElse(-1L));
        if (rows != 1) {
            throw new ApplicationRecoverableTransactionException("the position of " + partition + " has lost epoch "
                    + claim.epoch() + ": another instance has opened it, or the database has lost commits");
        }
        return new Claim(partition, epoch, next);
    }

    /** Checks in one statement that the open transaction has these results of {@link #move}. Only the commit may follow. */
    static void confirm(Session session, Collection<Claim> moved) throws SQLException {
        // A lookup for each row, since a scan would lock other partitions at some isolation levels.
        String lookup = "SELECT epoch FROM " + TABLE + " WHERE " + OF_PARTITION + " AND epoch = ? AND "
                + session.dialect().hasBegun();
        List<Long> found = session.query(
                String.join(" UNION ALL ", Collections.nCopies(moved.size(), lookup)),
                Positions::epochOf,
                moved.stream()
                        .flatMap(claim -> Stream.<Object>of(
                                claim.partition().topic(), claim.partition().partition(), claim.epoch()))
                        .toArray());
        if (!moved.stream().map(Claim::epoch).allMatch(found::contains)) {
            throw new ApplicationRecoverableTransactionException("the transaction for "
                    + moved.stream().map(Claim::partition).toList()
                    + " no longer has its positions: the driver has reconnected, or the database has rolled it back");
        }
    }

    /** For a query that it has repeated, MariaDB's driver can return a row that does not exist. So only its value counts. */
    private static long epochOf(ResultSet row) throws SQLException {
        try {
            return row.getLong(1);
        } catch (RuntimeException e) {
            throw new SQLException("the driver has returned a row that it cannot read", e);
        }
    }

    /** The row of a partition as a writer saw it last. */
    record Claim(TopicPartition partition, long epoch, Optional<SinkPosition> position) {}
}
