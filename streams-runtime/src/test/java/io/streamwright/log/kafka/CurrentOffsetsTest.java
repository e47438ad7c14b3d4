package io.streamwright.log.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.streamwright.DefaultKafkaClientSupplier;
import io.streamwright.StreamsBuilder;
import io.streamwright.harness.broker.KafkaBroker;
import io.streamwright.kstream.Consumed;
import io.streamwright.log.TopicSpec;
import io.streamwright.log.client.CommittedScan;
import io.streamwright.log.client.EngineLog;
import io.streamwright.log.client.LogProviders;
import io.streamwright.log.simulated.Proxies;
import io.streamwright.runtime.StreamsApp;
import java.lang.reflect.Field;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListConsumerGroupOffsetsOptions;
import org.apache.kafka.clients.admin.ListConsumerGroupOffsetsResult;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.FencedInstanceIdException;
import org.apache.kafka.common.errors.ProducerFencedException;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.common.utils.Time;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.platform.commons.support.HierarchyTraversalMode;
import org.junit.platform.commons.support.ReflectionSupport;

/** The clients repeat an earlier response, as they do when they reach a former coordinator. */
@Tag("broker")
final class CurrentOffsetsTest {
    private static final Duration LIMIT = Duration.ofMinutes(1);
    private static final int OLD_RESPONSES = 6;

    private final String address = KafkaBroker.shared().address();
    private final String name = "current-" + UUID.randomUUID();
    private final TopicPartition input = new TopicPartition(name, 0);
    private final TopicPartition output = new TopicPartition(name + "-copy", 0);
    private final EngineLog log = LogProviders.open(address, Map.of());
    private final Admin admin = Admin.create(Map.of("bootstrap.servers", address));
    private final Producer<String, String> producer =
            new KafkaProducer<>(Map.of("bootstrap.servers", address), new StringSerializer(), new StringSerializer());
    private final Clients clients = new Clients();

    @TempDir
    private Path state;

    @BeforeEach
    void createTopics() {
        log.topics().create(new TopicSpec(output.topic(), 1, Map.of()));
        log.topics().create(new TopicSpec(name, 1, Map.of()));
    }

    @AfterEach
    void close() {
        producer.close();
        admin.close();
        log.close();
    }

    @Test
    void adminClientGetsOldOffsetsAtAStart_noRecordIsRepeated() {
        try (var _ = start()) {
            process("a");
            clients.rememberOffsets();
            process("b");
        }
        clients.oldResponses.set(OLD_RESPONSES);

        try (var _ = start()) {
            process("c");
        }

        assertThat(copies()).containsExactly("a", "b", "c");
    }

    @Test
    void allClientsTurnToAFormerCoordinatorAfterTheJoin_noRecordIsRepeated() {
        try (var _ = start()) {
            process("a");
            clients.rememberOffsets();
            process("b");
        }
        clients.oldResponses.set(OLD_RESPONSES);
        clients.reconnects.set(true);

        try (var _ = start()) {
            process("c");
        }

        assertThat(copies()).containsExactly("a", "b", "c");
    }

    @Test
    void allClientsMissACommitWhoseResponseWasLost_noRecordIsRepeated() {
        try (var _ = start()) {
            process("a");
            clients.rememberOffsets();
            clients.nextCommit.set(commit -> {
                commit.run();
                clients.staleGeneration = clients.generation;
                clients.oldResponses.set(OLD_RESPONSES);
            });

            process("b");
            process("c");
        }

        assertThat(copies()).containsExactly("a", "b", "c");
    }

    @Test
    void commitWithoutAResponseWasAborted_itsRecordIsCopiedOnce() {
        try (var _ = start()) {
            process("a");
            clients.nextCommit.set(_ -> {});

            process("b");
        }

        assertThat(copies()).containsExactly("a", "b");
    }

    @Test
    void coordinatorFencesTheMemberInError_itJoinsAgain_andNoRecordIsRepeated() {
        try (var _ = start()) {
            process("a");
            clients.fences.set(OLD_RESPONSES);
            await().atMost(LIMIT).until(() -> clients.fences.get() <= 0);

            process("b");
        }

        assertThat(copies()).containsExactly("a", "b");
    }

    private StreamsApp start() {
        var builder = new StreamsBuilder();
        builder.stream(name, Consumed.with(Serdes.String(), Serdes.String())).to(output.topic());
        var settings = new Properties();
        settings.putAll(Map.of("application.id", name, "bootstrap.servers", address, "state.dir", state.toString()));
        var app = new StreamsApp(builder.build(), settings, clients, Time.SYSTEM);
        app.start();
        return app;
    }

    private void process(String value) {
        long offset = KafkaFailures.await(producer.send(new ProducerRecord<>(name, value)))
                .offset();
        await().atMost(LIMIT).until(() -> {
            var committed = log.topics().lastCommittedOffsets(name).get(input);
            return committed != null && committed.offset() > offset;
        });
    }

    private List<String> copies() {
        List<String> values = new ArrayList<>();
        long endOffset = log.topics().endOffsets(Set.of(output)).get(output);
        CommittedScan.scan(log, output, 0, endOffset, record -> values.add(new String(record.value(), UTF_8)));
        return values;
    }

    @SuppressWarnings("unchecked") // a proxy has no type arguments
    private final class Clients extends DefaultKafkaClientSupplier {
        final AtomicInteger oldResponses = new AtomicInteger();

        /** Takes the place of the next commit with a record, which then fails. */
        final AtomicReference<java.util.function.Consumer<Runnable>> nextCommit = new AtomicReference<>();

        /** A member that is with a former coordinator finds the present one in its next rebalance. */
        volatile int staleGeneration = Integer.MIN_VALUE;

        /** How many of the member's next polls fail. */
        final AtomicInteger fences = new AtomicInteger();

        /** Whether the member connects to a former coordinator for its next read. */
        final AtomicBoolean reconnects = new AtomicBoolean();

        volatile int generation;
        private volatile ListConsumerGroupOffsetsResult old;

        void rememberOffsets() {
            old = admin.listConsumerGroupOffsets(name);
            assertThat(KafkaFailures.await(old.partitionsToOffsetAndMetadata()).keySet())
                    .isEqualTo(Set.of(input));
        }

        @Override
        public Admin getAdmin(Map<String, Object> config) {
            return Proxies.around(Admin.class, super.getAdmin(config), (method, arguments, call) -> {
                boolean isOld = method.equals("listConsumerGroupOffsets")
                        && arguments[arguments.length - 1] instanceof ListConsumerGroupOffsetsOptions options
                        && options.requireStable()
                        && oldResponses.getAndDecrement() > 0;
                return isOld ? old : call.get();
            });
        }

        @Override
        public Consumer<byte[], byte[]> getConsumer(Map<String, Object> config) {
            Consumer<byte[], byte[]> consumer = super.getConsumer(config);
            return config.get("group.id") == null
                    ? consumer
                    : Proxies.around(Consumer.class, consumer, (method, _, call) -> asMember(consumer, method, call));
        }

        private Object asMember(Consumer<?, ?> consumer, String method, Supplier<Object> call) {
            if (method.equals("poll") && fences.getAndDecrement() > 0) {
                throw new FencedInstanceIdException("the coordinator knows an earlier member id");
            }
            if (method.equals("poll") || method.equals("committed")) {
                generation = consumer.groupMetadata().generationId();
            }
            if (method.equals("committed") && reconnects.get()) {
                forgetCoordinator(consumer);
                var _ = call.get(); // finds it again, unless the consumer is woken
                reconnects.set(false);
                staleGeneration = generation;
            }
            return method.equals("committed") && generation == staleGeneration
                    ? KafkaFailures.await(old.partitionsToOffsetAndMetadata())
                    : call.get();
        }

        /** Does what the consumer does before each change of its coordinator. No public method can. */
        private static void forgetCoordinator(Consumer<?, ?> consumer) {
            Object coordinator = fieldOf(fieldOf(consumer, "delegate"), "coordinator");
            ReflectionSupport.invokeMethod(
                    ReflectionSupport.findMethod(coordinator.getClass(), "markCoordinatorUnknown", String.class)
                            .orElseThrow(),
                    coordinator,
                    "the test changes it");
        }

        private static Object fieldOf(Object owner, String name) {
            Field field = ReflectionSupport.findFields(
                            owner.getClass(), found -> found.getName().equals(name), HierarchyTraversalMode.TOP_DOWN)
                    .getFirst();
            return ReflectionSupport.tryToReadFieldValue(field, owner).getNonNullOrThrow(IllegalStateException::new);
        }

        @Override
        public Producer<byte[], byte[]> getProducer(Map<String, Object> config) {
            Producer<byte[], byte[]> real = super.getProducer(config);
            var hasRecord = new AtomicBoolean();
            return Proxies.around(Producer.class, real, (method, _, call) -> {
                hasRecord.compareAndSet(false, method.equals("send"));
                var instead = method.equals("commitTransaction") && hasRecord.getAndSet(false)
                        ? nextCommit.getAndSet(null)
                        : null;
                if (instead == null) {
                    return call.get();
                }
                instead.accept(real::commitTransaction);
                throw new ProducerFencedException("the commit has no known outcome");
            });
        }
    }
}
