package io.streamwright.jdbc;

import io.streamwright.sink.MirrorSink;
import io.streamwright.sink.SinkSystem;
import io.streamwright.sink.SinkWriter;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;

/**
 * A sink that keeps the latest value of each key in a table. See {@link Database#table}. Thread-safe.
 *
 * <p>Times keep microseconds, and a key with finer digits is rejected. Equal numbers, such as 1.0 and 1.00, are one
 * key, and types such as {@code jsonb} store text in their normal form. To notice a column that takes two keys for one,
 * the sink reads each batch's keys back, unless the column is as {@code createdIfMissing()} makes it. It ignores the
 * deletion of such a second key.
 *
 * <p>The table is refilled when its definition changes, and when a start finds it empty. Deleting rows by hand does not
 * make it a new table. Neither does recreating it unchanged within a second of its creation on MariaDB or MySQL.
 * MySQL's own driver can rewrite a name that has both quotes and braces; the sink then refuses to start.
 */
public final class MirroredTable<K, V> implements MirrorSink<K, V> {
    private final Database database;
    private final TableMirror<K, V> table;
    private final JdbcSink<K, V> sink;

    MirroredTable(Database database, TableMirror<K, V> table) {
        this.database = database;
        this.table = table;
        this.sink = database.sink(table);
    }

    /** Returns a sink for the table of this name in a schema, rather than in the connection's default one. */
    public MirroredTable<K, V> inSchema(String schema) {
        return with(new TableName(Optional.of(schema), table.name().table()), table.creates(), table.rounds());
    }

    /** Returns a sink that creates the table if it is missing. The columns of an existing table are never altered. */
    public MirroredTable<K, V> createdIfMissing() {
        return with(table.name(), true, table.rounds());
    }

    /**
     * Returns a sink that lets the table round numbers and times to the precision of their columns. By default, a record
     * that would be rounded is rejected. Keys are never rounded.
     */
    public MirroredTable<K, V> roundingValues() {
        return with(table.name(), table.creates(), true);
    }

    private MirroredTable<K, V> with(TableName name, boolean creates, boolean rounds) {
        return new MirroredTable<>(database, new TableMirror<>(name, table.key(), table.value(), creates, rounds));
    }

    @Override
    public SinkWriter<K, V> open(TopicPartition partition) {
        return sink.open(partition);
    }

    @Override
    public void check() {
        sink.check();
    }

    @Override
    public int concurrency() {
        return sink.concurrency();
    }

    @Override
    public Optional<SinkSystem> system() {
        return sink.system();
    }

    @Override
    public long revision() {
        return sink.revision() + table.fingerprint();
    }
}
