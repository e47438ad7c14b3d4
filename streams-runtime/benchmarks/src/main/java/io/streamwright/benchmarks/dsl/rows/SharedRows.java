package io.streamwright.benchmarks.dsl.rows;

import io.streamwright.benchmarks.wide.Row;
import java.util.List;
import java.util.stream.Stream;

/** Lists the rows that both libraries run. */
public final class SharedRows {
    private SharedRows() {}

    public static List<Row> all() {
        return Stream.of(
                        JoinRows.all(),
                        WindowRows.all(),
                        StoreRows.all(),
                        RecordRows.all(),
                        InstanceRows.all(),
                        DriverRows.all())
                .flatMap(List::stream)
                .toList();
    }
}
