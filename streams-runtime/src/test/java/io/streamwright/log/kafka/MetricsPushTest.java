package io.streamwright.log.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.metrics.AppMetrics;
import io.streamwright.metrics.MetricGroup;
import java.lang.reflect.Proxy;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.metrics.KafkaMetric;
import org.apache.kafka.common.metrics.MetricConfig;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class MetricsPushTest {
    private final AppMetrics metrics = new AppMetrics("app", new MetricConfig(), List.of(), false);
    private final MetricGroup worker = metrics.threadGroup("stream-thread-metrics", "app-worker-1");
    private final MetricsPush push = new MetricsPush();
    private final Set<String> pushed = new HashSet<>();
    private final Admin admin = client(Admin.class, "admin");
    private final Consumer<byte[], byte[]> member = client(Consumer.class, "member");
    private final Consumer<byte[], byte[]> global = client(Consumer.class, "global");
    private boolean haveIds = true;

    @BeforeEach
    void addMetrics() {
        metrics.instanceGroup("stream-metrics").value("threads", "", () -> 1);
        metrics.threadGroup("stream-state-metrics", "app-global").value("puts", "", () -> 1);
        worker.value("polls", "", () -> 1);
    }

    @AfterEach
    void close() {
        metrics.close();
    }

    @Test
    void clientsHaveNoIds_getTheirMetricsOnlyOnceTheyDo() {
        haveIds = false;
        update(List.of(member));
        assertThat(pushed).isEmpty();

        haveIds = true;
        update(List.of(member));

        assertThat(pushed).containsOnly("admin threads", "member polls", "global puts");
    }

    @Test
    void metricsComeAndGo_clientFollows() {
        update(List.of(member));

        worker.value("commits", "", () -> 1);
        assertThat(pushed).contains("member commits");

        worker.close();
        assertThat(pushed).containsOnly("admin threads", "global puts");
    }

    @Test
    void consumerIsClosed_getsNoMoreMetrics() {
        update(List.of(member));
        update(List.of());

        worker.value("commits", "", () -> 1);

        assertThat(pushed).doesNotContain("member commits");
    }

    private void update(List<Consumer<byte[], byte[]>> members) {
        push.update(metrics.registry(), "app-global", admin, members, List.of(global));
    }

    @SuppressWarnings({"unchecked", "ReferenceEquality"}) // the proxy equals only itself, and has the type
    private <T> T client(Class<? super T> type, String name) {
        return (T) Proxy.newProxyInstance(
                type.getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> switch (method.getName()) {
                    case "clientInstanceId" -> haveIds ? Uuid.ONE_UUID : null;
                    case "registerMetricForSubscription" -> pushed.add(entry(name, arguments[0]));
                    case "unregisterMetricFromSubscription" -> pushed.remove(entry(name, arguments[0]));
                    case "equals" -> proxy == arguments[0];
                    default -> throw new AssertionError(method);
                });
    }

    private static String entry(String client, Object metric) {
        return client + " " + ((KafkaMetric) metric).metricName().name();
    }
}
