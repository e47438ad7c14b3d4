package io.streamwright.examples.cdc;

import io.streamwright.examples.Topics;
import io.streamwright.log.LogClient;
import java.util.Map;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.serialization.Serdes;

/** A topic with the changes of a table: a record has a primary key and the new row, or null for a deletion. */
record Table<V>(String topic, Serde<V> serde) {
    /** Returns the present rows. */
    Map<String, V> read(LogClient log) {
        return Topics.lastValues(log, topic, Serdes.String(), serde);
    }
}
