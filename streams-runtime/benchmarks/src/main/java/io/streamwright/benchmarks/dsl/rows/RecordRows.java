package io.streamwright.benchmarks.dsl.rows;

import static io.streamwright.benchmarks.dsl.rows.Sources.LONG;
import static io.streamwright.benchmarks.wide.Backlog.Shape.HEADERS;
import static io.streamwright.benchmarks.wide.Backlog.Shape.LARGE_VALUES;
import static io.streamwright.benchmarks.wide.Backlog.Shape.PLAIN;
import static io.streamwright.benchmarks.wide.Family.RECORDS;

import com.google.common.primitives.Longs;
import io.streamwright.benchmarks.wide.Event;
import io.streamwright.benchmarks.wide.Model;
import io.streamwright.benchmarks.wide.Row;
import io.streamwright.kstream.Materialized;
import io.streamwright.processor.api.ContextualFixedKeyProcessor;
import io.streamwright.processor.api.FixedKeyRecord;
import java.util.List;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.serialization.Serdes;

/** The rows that differ in the form of their records. */
final class RecordRows {
    private static final String ADDED_HEADER = "copy";
    private static final int ROW_BYTES = 2_000;

    private RecordRows() {}

    static List<Row> all() {
        return List.of(
                new Row(RECORDS, "small-records", PLAIN.of(500_000), Sources.emitting(Sources::stream), Model.COPY),
                new Row(
                        RECORDS,
                        "headers",
                        HEADERS.of(200_000),
                        Sources.emitting(in -> in.stream().processValues(HeaderCopy::new)),
                        Model.stream((in, out) -> in.events()
                                .forEach(event -> out.put(
                                        Longs.toByteArray(event.key()),
                                        in.valueOf(event),
                                        withCopy(in.headersOf(event)))))),
                new Row(
                        RECORDS,
                        "large-records",
                        LARGE_VALUES.of(5_000),
                        Sources.emitting(Serdes.ByteArray(), in -> in.stream(Serdes.ByteArray())),
                        Model.COPY),
                new Row(
                        RECORDS,
                        "large-rows",
                        PLAIN.of(50_000),
                        Sources.emitting(in -> in.stream()
                                .groupByKey()
                                .aggregate(
                                        () -> new byte[Long.BYTES],
                                        (_, value, row) -> Event.padded(Longs.fromByteArray(row) + value, ROW_BYTES),
                                        Materialized.with(LONG, Serdes.ByteArray()))
                                .toStream()
                                .mapValues(row -> Longs.fromByteArray(row))),
                        Model.SUMS));
    }

    private static Headers withCopy(Headers headers) {
        return headers.add(ADDED_HEADER, headers.lastHeader("header-0").value());
    }

    /** Reads one header of each record, and adds one. */
    private static final class HeaderCopy extends ContextualFixedKeyProcessor<Long, Long, Long> {
        @Override
        public void process(FixedKeyRecord<Long, Long> record) {
            withCopy(record.headers());
            context().forward(record);
        }
    }
}
