package io.streamwright.testing.oracle;

import io.streamwright.KeyValue;
import io.streamwright.StreamsBuilder;
import io.streamwright.kstream.KTable;
import io.streamwright.kstream.Produced;
import io.streamwright.runtime.SimulatedApp;
import io.streamwright.testing.oracle.Batch.RowKey;
import io.streamwright.testing.oracle.View.Operator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.Serdes;

/** Streams that are joined with derived tables. They get records only while all other input pauses, so each has one right result. */
final class Lookups {
    static final String FOUND = "a stream that is joined with a table finds its rows, also during a rebuild";

    private static final long NO_ROW = -1;

    private final Choices choices;
    private final SimulatedApp app;
    private final BaseTables bases;

    /** The records of the last {@link #ask} have this value. */
    private long round;

    Lookups(Choices choices, SimulatedApp app, BaseTables bases) {
        this.choices = choices;
        this.app = app;
        this.bases = bases;
    }

    static List<View> tablesOf(Version version, Choices choices) {
        return version.views().stream()
                .filter(view -> choices.has(Feature.LOOKUPS)
                        && view.isStored()
                        && !view.inputs().isEmpty())
                .filter(view -> !version.isWindowed(view) && !version.dependsOn(view, Operator.SUPPRESS))
                .toList();
    }

    static String inputOf(View view) {
        return "asked-" + view.name();
    }

    private static String outputOf(View view) {
        return "found-" + view.name();
    }

    static void addTo(StreamsBuilder builder, View view, KTable<Object, Long> table) {
        builder.<Object, Long>stream(inputOf(view))
                .leftJoin(table, (key, round, row) -> KeyValue.pair(round + " " + key, row == null ? NO_ROW : row))
                .map((key, result) -> result)
                .to(outputOf(view), Produced.with(Serdes.String(), Serdes.Long()));
    }

    void createTopics(Version version) {
        for (View view : tablesOf(version, choices)) {
            if (app.cluster().topics().describe(inputOf(view)).isEmpty()) {
                app.createTopic(inputOf(view), bases.partitions());
                app.createTopic(outputOf(view), 1);
            }
            app.cluster().topics().growTo(inputOf(view), bases.partitions());
        }
    }

    /** Asks the tables of a deployment for each key, before its tasks open. */
    void ask(List<View> tables, long timestampMs) {
        round++;
        for (View view : tables) {
            app.write(bases.keys().stream()
                    .map(key -> new ProducerRecord<>(inputOf(view), null, timestampMs, key, round))
                    .toList());
        }
    }

    /** Compares the results of those records with a table's rows. */
    Optional<String> difference(View view, Map<RowKey, Long> rows) {
        return RandomTopology.difference(
                RandomTopology.eventsOf(String.valueOf(round), app.read(outputOf(view))).stream()
                        .map(found -> found.key() + "=" + found.value())
                        .toList(),
                bases.keys().stream()
                        .map(key -> key + "=" + rows.getOrDefault(new RowKey(key), NO_ROW))
                        .toList());
    }
}
