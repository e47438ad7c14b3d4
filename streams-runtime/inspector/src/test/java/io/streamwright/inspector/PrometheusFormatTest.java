package io.streamwright.inspector;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.metrics.Gauge;
import org.apache.kafka.common.metrics.Metrics;
import org.junit.jupiter.api.Test;

final class PrometheusFormatTest {
    private static String format(MetricSample... samples) throws IOException {
        return new String(PrometheusFormat.of(List.of(samples)).body(), UTF_8);
    }

    private static MetricSample ofTask(String name, Object value) {
        return new MetricSample("stream-task-metrics", name, Map.of("task-id", "0_1"), "Help.", value);
    }

    @Test
    void metrics_getMicrometersNamesAndTheirTypes() throws IOException {
        assertThat(format(
                        ofTask("process-total", 7L),
                        ofTask("process", -1.5),
                        ofTask("restore-remaining-records-total", 3)))
                .isEqualTo("""
                        # HELP kafka_stream_task_process Help.
                        # TYPE kafka_stream_task_process gauge
                        kafka_stream_task_process{task_id="0_1"} -1.5
                        # HELP kafka_stream_task_process_total Help.
                        # TYPE kafka_stream_task_process_total counter
                        kafka_stream_task_process_total{task_id="0_1"} 7.0
                        # HELP kafka_stream_task_restore_remaining_records Help.
                        # TYPE kafka_stream_task_restore_remaining_records gauge
                        kafka_stream_task_restore_remaining_records{task_id="0_1"} 3.0
                        """);
    }

    @Test
    void markup_staysWithinItsNameLabelOrHelp() throws IOException {
        String markup = "<b>\"} 1\nup{\\";

        assertThat(format(new MetricSample(markup, markup, Map.of(markup, markup), markup, 1)))
                .isEqualTo("""
                        # HELP kafka__b____1_up____b____1_up__ <b>"} 1\\nup{\\\\
                        # TYPE kafka__b____1_up____b____1_up__ gauge
                        kafka__b____1_up____b____1_up__{m__b____1_up__="<b>\\"} 1\\nup{\\\\"} 1.0
                        """);
    }

    @Test
    void namesThatBecomeEqual_giveOneSeries() throws IOException {
        assertThat(format(ofTask("a-b", 1), ofTask("a.b", 2)).lines()).hasSize(3);
    }

    @Test
    void textUnmeasuredAndFailingGauges_areLeftOut() throws IOException {
        try (Metrics metrics = new Metrics()) {
            metrics.addMetric(metrics.metricName("text", "g"), (Gauge<String>) (config, now) -> "RUNNING");
            metrics.addMetric(metrics.metricName("unmeasured", "g"), (Gauge<Double>) (config, now) -> Double.NaN);
            metrics.addMetric(metrics.metricName("failing", "g"), (Gauge<Long>) (config, now) -> {
                throw new IllegalStateException("closed");
            });
            metrics.addMetric(metrics.metricName("fine", "g"), (Gauge<Long>) (config, now) -> 1L);

            String text = format(MetricSample.all(metrics.metrics()).toArray(MetricSample[]::new));

            assertThat(text.lines().filter(line -> line.startsWith("kafka_g_"))).containsExactly("kafka_g_fine 1.0");
        }
    }
}
