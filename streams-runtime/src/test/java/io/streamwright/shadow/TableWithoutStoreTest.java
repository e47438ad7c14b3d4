package io.streamwright.shadow;

import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.StreamsBuilder;
import io.streamwright.change.deploy.DeploymentReport;
import io.streamwright.kstream.KTable;
import io.streamwright.kstream.Materialized;
import io.streamwright.testing.Warnings;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Changes an application that copies a table to its output, and has no store at all. */
@Tag("slow")
final class TableWithoutStoreTest extends SwitchFixture {
    @BeforeEach
    void copyARow() {
        startOriginal(builder -> table(builder).toStream().to("out"), 0);
    }

    @Test
    void filterIsAddedBeforeTheOutput_deploymentWarns() {
        original.stop(false);

        assertThat(Warnings.of(
                        DeploymentReport.class,
                        () -> original.deploy(build(builder -> table(builder)
                                .filter((key, value) -> value > 0)
                                .toStream()
                                .to("out")))))
                .anyMatch(line -> line.contains("output out is not corrected"));
    }

    @Test
    void lenientShadowAddsAStoreThatCannotBeFilled_switchAsks() {
        restore(save());
        shadow.changeSetting("streamwright.strict", false);
        startShadow(builder -> {
            KTable<String, Long> table = table(builder);
            table.toStream().to("out");
            table.mapValues(value -> value + 1, Materialized.as("view"));
        });

        assertAsks("partial-state", "may lack earlier records in [view]");
    }

    private static KTable<String, Long> table(StreamsBuilder builder) {
        return builder.table("in");
    }
}
