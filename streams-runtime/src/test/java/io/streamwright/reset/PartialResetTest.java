package io.streamwright.reset;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.streamwright.change.correct.OutputsFixture;
import io.streamwright.change.deploy.DeploymentReport;
import io.streamwright.kstream.Materialized;
import io.streamwright.kstream.TimeWindows;
import io.streamwright.log.client.EngineLog;
import io.streamwright.log.client.LogAdmin;
import io.streamwright.log.simulated.Proxies;
import io.streamwright.testing.Warnings;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** After a reset of some internal topics, the other stores are checked as before. */
@Tag("slow")
final class PartialResetTest extends OutputsFixture {
    private static final View VIEW =
            (orders, others) -> to(orders.filter((order, product) -> true, Materialized.as("view")));

    @Test
    void removedStoreReturns_isRebuilt() {
        run(VIEW, "o1=1");
        run((orders, others) -> {}, "o1=2");

        resetOnly("app-others-changelog");
        run(VIEW);

        assertThat(table()).hasToString("{o1=2}");
    }

    @Test
    void keptStoreGetsOtherWindows_isRefused() {
        run(windows(10), "o1=1");

        resetOnly("app-others-changelog");

        assertThatThrownBy(() -> run(windows(20))).hasStackTraceContaining("it was a window store");
    }

    @Test
    void resetStoreGetsOtherWindows_starts() {
        run(windows(10), "o1=1");

        resetOnly("app-windows-changelog");
        run(windows(20), "o2=1");

        assertThat(table()).hasToString("{o1=1, o2=1}");
    }

    @Test
    void tableGetsANewOutput_itGetsTheRows() {
        run((orders, others) -> {}, "o1=1");

        resetOnly("app-others-changelog");
        run(ORDERS);

        assertExactly("{o1=1}");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void sameCodeStartsAfterTheResetOfADerivedStore_hasItsRowsAgain(boolean canDeleteTopics) {
        app.wrapTools(log -> Proxies.mapping(
                EngineLog.class,
                log,
                "topics",
                (LogAdmin topics) -> Proxies.mapping(LogAdmin.class, topics, "canDelete", any -> canDeleteTopics)));
        View counts = counts("counts", "p");
        run(counts, "o1=1", "o2=1");

        resetOnly("app-counts-changelog");
        List<String> lines = Warnings.of(DeploymentReport.class, () -> app.deploy(build(counts)));
        app.runFor(5_000);
        write("orders", "o3=1");
        app.runUntilQuiet(1_000);

        assertThat(table()).hasToString("{p1=3}");
        assertThat(lines).as("the former rows are unknown").isNotEmpty().allMatch(line -> line.endsWith(MEND));
    }

    private static View windows(int seconds) {
        return (orders, others) -> orders.toStream()
                .groupByKey()
                .windowedBy(TimeWindows.ofSizeWithNoGrace(Duration.ofSeconds(seconds)))
                .count(Materialized.as("windows"))
                .toStream((window, count) -> window.key())
                .to("out");
    }
}
