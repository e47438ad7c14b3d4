package io.streamwright.examples.orders;

import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.examples.CommandLine;
import io.streamwright.examples.CommandLine.Outcome;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
@Tag("slow")
final class OrdersJobTest {
    @TempDir
    Path home;

    @Test
    void refusedRequests_areRepeatedWithTheirKey_andEachOrderHasOneResult() {
        Outcome outcome =
                CommandLine.run(home, "orders", "--data", home.resolve("data").toString(), "--orders", "120");

        assertThat(outcome.exitCode()).isZero();
        assertThat(outcome.out())
                .contains("requests with 120 idempotency keys")
                .doesNotContain("got 120 requests")
                .contains("ok: order-scores has 120 records")
                .contains("ok: order-reminders has 12 records");
    }
}
