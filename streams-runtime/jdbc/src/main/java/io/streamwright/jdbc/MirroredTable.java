package io.streamwright.jdbc;

import io.streamwright.sink.MirrorSink;
import io.streamwright.sink.SinkSystem;
import io.streamwright.sink.SinkWriter;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;

/** A sink that keeps the latest value of each key in a table. See {@link Database#table}. Thread-safe. */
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
