package io.streamwright.testing;

import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.StreamsConfig;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class GuaranteeWarningTest {
    @Test
    void atLeastOnce_isReportedOncePerApplication() {
        var settings = Map.of(
                "application.id", "warned-once", "bootstrap.servers", "dummy", "processing.guarantee", "at_least_once");

        var warnings =
                Warnings.of(StreamsConfig.class, () -> new StreamsConfig(new StreamsConfig(settings).originals()));

        assertThat(warnings).singleElement().asString().contains("warned-once", "runs exactly-once");
    }
}
