package io.streamwright.runtime.topics;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.streamwright.log.client.BoundedLookup;
import io.streamwright.log.client.EngineLog;
import io.streamwright.log.client.LogAdmin;
import io.streamwright.loop.BlockingCalls;
import io.streamwright.settings.Strictness;
import java.lang.reflect.Proxy;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A lenient application writes to a missing topic, whose demand ends when the test says so. */
final class TopicSetupTest {
    private final Map<String, Integer> partitions = new ConcurrentHashMap<>();
    private final CompletableFuture<Object> demandEnds = new CompletableFuture<>();
    private final AtomicInteger demands = new AtomicInteger();
    private final BlockingCalls calls = new BlockingCalls("lookups");
    private final LogAdmin topics = fake(
            LogAdmin.class, Map.of("areMadeByOthers", () -> true, "partitionCounts", () -> partitions, "demand", () -> {
                demands.incrementAndGet();
                return demandEnds.join();
            }));
    private final EngineLog log = fake(EngineLog.class, Map.of("topics", () -> topics, "blockingCalls", () -> calls));
    private final Function<String, IntSupplier> lookup =
            new TopicSetup(log, false, 1, Strictness.LENIENT).outputLookup();

    private static <T> T fake(Class<T> type, Map<String, Supplier<Object>> methods) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(),
                new Class<?>[] {type},
                (proxy, method, arguments) -> methods.get(method.getName()).get()));
    }

    @AfterEach
    void close() {
        demandEnds.complete(null);
        calls.close();
    }

    @Test
    void topicIsSlowToAppear_workerWaitsOnlyAsForAnyLookup() {
        for (int attempt = 0; attempt < 3; attempt++) {
            assertThatThrownBy(() -> lookup.apply("out"))
                    .isInstanceOf(BoundedLookup.PendingException.class)
                    .hasMessageEndingWith(" 500 ms");
        }

        partitions.put("out", 3);
        demandEnds.complete(null);

        await().ignoreException(BoundedLookup.PendingException.class)
                .until(() -> lookup.apply("out").getAsInt() == 3);
    }

    @Test
    void topicNeverAppears_isDemandedOnceAndThenRefused() {
        demandEnds.complete(null);
        for (int attempt = 0; attempt < 3; attempt++) {
            await().untilAsserted(() ->
                    assertThatThrownBy(() -> lookup.apply("out")).isInstanceOf(UnknownTopicOrPartitionException.class));
        }
        assertThat(demands).hasValue(1);
    }
}
