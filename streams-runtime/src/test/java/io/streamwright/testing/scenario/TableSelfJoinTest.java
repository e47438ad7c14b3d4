package io.streamwright.testing.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.KeyValue;
import io.streamwright.StreamsBuilder;
import io.streamwright.kstream.KTable;
import io.streamwright.kstream.Materialized;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Joins whose sides derive from one table. */
final class TableSelfJoinTest {
    enum View {
        SAME,
        MAPPED,
        STORED,
        THROUGH_A_STREAM,
        JOINED;

        KTable<String, String> of(KTable<String, String> table) {
            return switch (this) {
                case SAME -> table;
                case MAPPED -> table.mapValues(value -> value);
                case STORED -> table.mapValues(value -> value, Materialized.as("view"));
                case THROUGH_A_STREAM -> table.toStream().toTable();
                case JOINED -> table.join(table, (left, right) -> right);
            };
        }
    }

    @ParameterizedTest
    @EnumSource
    void eachUpdate_hasOneResultAndADeletionDeletes(View view) {
        try (Scenario scenario =
                new Scenario(builder -> joined(builder, view).toStream().to("out"))) {
            assertThat(scenario.after("T(a,1)@1", "T(a,null)@2", "T(b,2)@3", "T(b,3)@4"))
                    .containsExactly("a=11@1", "a=null@2", "b=22@3", "b=33@4");
        }
    }

    @ParameterizedTest
    @EnumSource
    void countBehindTheJoin_countsEachRowOnce(View view) {
        try (Scenario scenario = new Scenario(builder -> joined(builder, view)
                .groupBy((key, value) -> KeyValue.pair("rows", value))
                .count()
                .toStream()
                .mapValues(count -> count.toString())
                .to("out"))) {
            assertThat(scenario.after("T(a,1)@1", "T(a,null)@2", "T(b,2)@3"))
                    .containsExactly("rows=1@1", "rows=0@2", "rows=1@3");
        }
    }

    private static KTable<String, String> joined(StreamsBuilder builder, View view) {
        KTable<String, String> table = builder.table("T");
        return table.join(view.of(table), String::concat);
    }
}
