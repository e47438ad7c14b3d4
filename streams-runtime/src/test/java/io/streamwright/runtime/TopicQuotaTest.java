package io.streamwright.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.collect.Maps;
import io.streamwright.DefaultKafkaClientSupplier;
import io.streamwright.StreamsBuilder;
import io.streamwright.Topology;
import io.streamwright.harness.broker.KafkaBroker;
import io.streamwright.kstream.Materialized;
import io.streamwright.log.TopicSpec;
import io.streamwright.log.client.EngineLog;
import io.streamwright.log.client.LogAdmin;
import io.streamwright.log.client.LogProviders;
import io.streamwright.log.kafka.LimitedService;
import io.streamwright.savepoint.RestoreOptions;
import io.streamwright.savepoint.Savepoint;
import io.streamwright.savepoint.Savepoints;
import io.streamwright.testing.LongRuns;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.CreatePartitionsOptions;
import org.apache.kafka.clients.admin.CreatePartitionsResult;
import org.apache.kafka.clients.admin.CreateTopicsOptions;
import org.apache.kafka.clients.admin.CreateTopicsResult;
import org.apache.kafka.clients.admin.DeleteTopicsOptions;
import org.apache.kafka.clients.admin.DeleteTopicsResult;
import org.apache.kafka.clients.admin.ForwardingAdmin;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicCollection;
import org.apache.kafka.common.errors.ThrottlingQuotaExceededException;
import org.apache.kafka.common.internals.KafkaFutureImpl;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Topics are created, grown and deleted under the controller mutation quota (KIP-599). */
@Tag("broker")
final class TopicQuotaTest {
    private final String id = "quota-" + UUID.randomUUID();
    private final String input = id + ".in";
    private final AtomicInteger mutations = new AtomicInteger();

    @TempDir
    private Path directory;

    @Test
    void eachRequestIsThrottledOnce_allSucceed() {
        try (EngineLog log =
                LogProviders.open(KafkaBroker.shared().address(), Map.of("default.client.supplier", throttling(1)))) {
            LogAdmin topics = log.topics();
            var topic = new TopicSpec(input, 1, Map.of());

            topics.checkCreation(topic);
            topics.create(topic);
            topics.checkGrowth(input, 2);
            topics.growTo(input, 2);
            assertThat(topics.partitionCounts(Set.of(input))).containsEntry(input, 2);
            topics.delete(input);

            assertThat(topics.names()).doesNotContain(input);
            assertThat(mutations).hasValue(10);
        }
    }

    @Test
    void closedWhileTheStartWaitsForTheQuota_applicationEnds() {
        try (var harness = new AppHarness(
                directory, LogProviders.installed(), KafkaBroker.shared().address())) {
            harness.createTopic(input, 1);
            Properties settings = harness.settings("application.id", id);
            try (StreamsApp app = new StreamsApp(threeCounts(), settings, throttling(Integer.MAX_VALUE))) {
                var start = CompletableFuture.runAsync(app::start);
                await().atMost(AppHarness.LONG).until(() -> mutations.get() > 0);

                assertThat(app.close(AppHarness.LONG)).isTrue();

                await().atMost(AppHarness.LONG).until(start::isDone);
            }
        }
    }

    /** Each changelog puts the quota into debt for 16 s, which is longer than the admin client's timeout. */
    @Test
    @LongRuns.Only
    void quotaOutlastsTheAdminTimeout_restoreWaitsAndCountsAreExact() throws Exception {
        try (var broker = KafkaBroker.start(Map.of());
                var harness = new AppHarness(directory.resolve("state"), LogProviders.installed(), broker.address());
                var admin = Admin.create(Map.of("bootstrap.servers", broker.address()))) {
            harness.createTopic(input, 32);
            harness.createTopic(id + ".out", 1);
            harness.write(input, "k", "1");
            harness.runToEnd(threeCounts(), "application.id", id);
            Savepoints savepoints =
                    Savepoints.of(harness.settings("application.id", id, "admin.default.api.timeout.ms", "10000"));
            Savepoint saved = savepoints.create(directory.resolve("saved"));
            var everyClient = new ClientQuotaEntity(Collections.singletonMap(ClientQuotaEntity.CLIENT_ID, null));
            admin.alterClientQuotas(List.of(new ClientQuotaAlteration(
                            everyClient, List.of(new ClientQuotaAlteration.Op("controller_mutation_rate", 2.0)))))
                    .all()
                    .get();

            savepoints.restore(saved, RestoreOptions.defaults().overwriting());

            harness.write(input, "k", "2");
            harness.runToEnd(threeCounts(), "application.id", id);
            assertThat(harness.read(id + ".out")).containsExactly("k=1@0", "k=1@0", "k=1@0", "k=2@0", "k=2@0", "k=2@0");
        }
    }

    private Topology threeCounts() {
        var builder = new StreamsBuilder();
        var grouped = builder.<String, String>stream(input).groupByKey();
        for (String store : List.of("a", "b", "c")) {
            grouped.count(Materialized.as(store))
                    .toStream()
                    .mapValues(count -> count.toString())
                    .to(id + ".out");
        }
        return builder.build();
    }

    /** Supplies admin clients that refuse every other mutation, and name the given wait. */
    private DefaultKafkaClientSupplier throttling(int waitMs) {
        return new DefaultKafkaClientSupplier() {
            @Override
            public Admin getAdmin(Map<String, Object> config) {
                return new ThrottledAdmin(config, waitMs);
            }
        };
    }

    private final class ThrottledAdmin extends ForwardingAdmin {
        private final int waitMs;

        ThrottledAdmin(Map<String, Object> config, int waitMs) {
            super(config);
            this.waitMs = waitMs;
        }

        @Override
        public CreateTopicsResult createTopics(Collection<NewTopic> topics, CreateTopicsOptions options) {
            return throttles()
                    ? new CreateTopicsResult(
                            refusals(topics.stream().map(NewTopic::name).toList())) {}
                    : super.createTopics(topics, options);
        }

        @Override
        public CreatePartitionsResult createPartitions(
                Map<String, NewPartitions> counts, CreatePartitionsOptions options) {
            return throttles()
                    ? (CreatePartitionsResult)
                            LimitedService.result(CreatePartitionsResult.class, refusals(counts.keySet()))
                    : super.createPartitions(counts, options);
        }

        @Override
        public DeleteTopicsResult deleteTopics(TopicCollection topics, DeleteTopicsOptions options) {
            return throttles()
                    ? new DeleteTopicsResult(
                            null, refusals(((TopicCollection.TopicNameCollection) topics).topicNames())) {}
                    : super.deleteTopics(topics, options);
        }

        private boolean throttles() {
            return mutations.getAndIncrement() % 2 == 0;
        }

        private <T> Map<String, KafkaFuture<T>> refusals(Collection<String> topics) {
            var refusal = new KafkaFutureImpl<T>();
            refusal.completeExceptionally(new ThrottlingQuotaExceededException(waitMs, "the quota is exceeded"));
            return Maps.toMap(topics, topic -> refusal);
        }
    }
}
