package io.streamwright.jdbc;

import io.streamwright.sink.SinkWriter;
import io.streamwright.sink.TransactionalSink;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;

/** A sink that keeps the latest value of each key in a table. See {@link Database#table}. Thread-safe. */
public final class MirroredTable<K, V> implements TransactionalSink<K, V> {
    private final Database database;
    private final TableName name;
    private final Columns<K> key;
    private final Columns<V> value;
    private final boolean creates;
    private final TransactionalSink<K, V> sink;

    MirroredTable(Database database, TableName name, Columns<K> key, Columns<V> value, boolean creates) {
        this.database = database;
        this.name = name;
        this.key = key;
        this.value = value;
        this.creates = creates;
        this.sink = database.sink(new TableMirror<>(name, key, value, creates));
    }

    /** Returns a sink for the table of this name in a schema, rather than in the connection's default one. */
    public MirroredTable<K, V> inSchema(String schema) {
        return new MirroredTable<>(database, new TableName(Optional.of(schema), name.table()), key, value, creates);
    }

    /** Returns a sink that creates the table if it is missing. An existing table is never altered. */
    public MirroredTable<K, V> createdIfMissing() {
        return new MirroredTable<>(database, name, key, value, true);
    }

    @Override
    public SinkWriter<K, V> open(TopicPartition partition) {
        return sink.open(partition);
    }

    @Override
    public int concurrency() {
        return sink.concurrency();
    }
}
