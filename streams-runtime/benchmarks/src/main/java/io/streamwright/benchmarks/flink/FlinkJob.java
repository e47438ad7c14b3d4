package io.streamwright.benchmarks.flink;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.primitives.Longs;
import io.streamwright.benchmarks.data.AuctionEvent;
import io.streamwright.benchmarks.data.Events;
import io.streamwright.benchmarks.data.Json;
import io.streamwright.benchmarks.data.Lines;
import io.streamwright.benchmarks.data.Orders;
import io.streamwright.benchmarks.data.Payloads;
import io.streamwright.benchmarks.data.Probe;
import io.streamwright.benchmarks.data.Service;
import io.streamwright.benchmarks.trial.Engine;
import io.streamwright.benchmarks.trial.EngineSettings;
import io.streamwright.benchmarks.trial.InputGate;
import io.streamwright.benchmarks.trial.Trial;
import io.streamwright.benchmarks.trial.TrialMain;
import java.io.Serializable;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.apache.flink.api.common.eventtime.WatermarkStrategy;
import org.apache.flink.api.common.typeinfo.PrimitiveArrayTypeInfo;
import org.apache.flink.api.common.typeinfo.TypeInformation;
import org.apache.flink.api.common.typeinfo.Types;
import org.apache.flink.api.java.tuple.Tuple2;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.connector.base.DeliveryGuarantee;
import org.apache.flink.connector.kafka.sink.KafkaSink;
import org.apache.flink.connector.kafka.source.KafkaSource;
import org.apache.flink.connector.kafka.source.KafkaSourceBuilder;
import org.apache.flink.connector.kafka.source.reader.deserializer.KafkaRecordDeserializationSchema;
import org.apache.flink.core.execution.JobClient;
import org.apache.flink.core.execution.SavepointFormatType;
import org.apache.flink.streaming.api.datastream.AsyncDataStream;
import org.apache.flink.streaming.api.datastream.DataStream;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;
import org.apache.flink.streaming.api.functions.async.AsyncFunction;
import org.apache.flink.streaming.api.functions.async.ResultFuture;
import org.apache.flink.streaming.api.functions.co.ProcessJoinFunction;
import org.apache.flink.util.Collector;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;

/**
 * Runs a trial on a local Flink cluster, with the others' number of threads as its parallelism, and an exactly-once Kafka sink.
 *
 * <p>It has tuned clients, object reuse, no Kryo, and a watermark that lags by the others' grace. It pauses a second between checkpoints,
 * because each copies all heap state. It runs with kafka-clients 4.2.0, because its connector fails with 4.4.0.
 */
public final class FlinkJob {
    private static final Codec<byte[]> BYTES =
            new Codec<>(PrimitiveArrayTypeInfo.BYTE_PRIMITIVE_ARRAY_TYPE_INFO, bytes -> bytes, bytes -> bytes);
    private static final Codec<Long> LONG = new Codec<>(Types.LONG, Longs::fromByteArray, Longs::toByteArray);
    private static final Codec<String> STRING =
            new Codec<>(Types.STRING, bytes -> new String(bytes, UTF_8), text -> text.getBytes(UTF_8));

    private final Trial trial;
    private final StreamExecutionEnvironment environment;

    private FlinkJob(Trial trial) {
        this.trial = trial;
        Map<String, String> settings = new HashMap<>();
        settings.put("state.backend.type", trial.engine() == Engine.FLINK_HEAP ? "hashmap" : "rocksdb");
        settings.put("state.backend.rocksdb.use-bloom-filter", "true");
        settings.put("state.backend.rocksdb.timer-service.factory", "HEAP");
        settings.put(
                "taskmanager.memory.managed.size",
                EngineSettings.stateBudgetBytes(trial) + EngineSettings.ROCKSDB_BYTES + "b");
        settings.put("execution.checkpointing.interval", "1s");
        settings.put("execution.checkpointing.min-pause", "1s");
        settings.put("execution.checkpointing.incremental", "true");
        settings.put(
                "execution.checkpointing.dir",
                trial.directory().resolve("checkpoints").toUri().toString());
        settings.put("pipeline.object-reuse", "true");
        settings.put("pipeline.generic-types", "false"); // fail rather than fall back to Kryo
        settings.put("restart-strategy.type", "none");
        for (String host : List.of("rest.bind-address", "jobmanager.bind-host", "taskmanager.bind-host")) {
            settings.put(host, "127.0.0.1");
        }
        settings.putAll(trial.settings());
        environment = StreamExecutionEnvironment.createLocalEnvironment(
                EngineSettings.threads(trial), Configuration.fromMap(settings));
    }

    public static AutoCloseable start(Trial trial) throws Exception {
        FlinkJob job = new FlinkJob(trial);
        switch (trial.input().pipeline()) {
            case PASS_THROUGH -> job.passThrough();
            case WORD_COUNT -> job.wordCount();
            case SUM -> job.sum(job.input(LONG, LONG), LONG);
            case WIDE_SUM -> job.sum(job.input(STRING, LONG), STRING);
            case JOIN -> job.join();
            case JSON -> job.json();
            case SLOW_CALLS, FAST_CALLS ->
                job.calls(trial.input().pipeline().service().orElseThrow());
            case Q5, Q7, Q8, Q11, Q17, Q19 -> job.nexmark();
            case GLOBAL_TABLE,
                    CDC,
                    SCATTERED,
                    LARGE_ROWS,
                    LEDGER,
                    ROWS,
                    COPY_AND_COUNT,
                    UNIQUE_KEYS,
                    LARGE_JOIN,
                    LARGE_SESSIONS ->
                throw new IllegalArgumentException(trial.input().pipeline() + " has no Flink job");
        }
        JobClient client = job.environment.executeAsync(trial.id());
        CompletableFuture<?> ended = client.getJobExecutionResult().whenComplete((result, failure) -> {
            if (failure != null) {
                TrialMain.fail(failure);
            }
        });

        String savepoints = trial.directory().resolve("savepoints").toUri().toString();
        return () -> {
            // The cluster shuts down with the job, possibly before it responds to this request.
            var _ = client.stopWithSavepoint(
                    /* advanceToEndOfEventTime= */ job.isNexmark(), savepoints, SavepointFormatType.NATIVE);
            ended.get();
        };
    }

    private boolean isNexmark() {
        return trial.mode() == Trial.Mode.SUSTAINED;
    }

    /** The watermark lags by the other engines' grace, so Flink keeps as many rows and windows. */
    private void nexmark() {
        var type = TypeInformation.of(AuctionEvent.class);
        DataStream<AuctionEvent> events = read(
                        trial.inputTopic(),
                        LONG,
                        new Codec<>(type, AuctionEvent::read, AuctionEvent::toBytes),
                        WatermarkStrategy.forBoundedOutOfOrderness(trial.grace()))
                .map(record -> record.f1, type);
        write(new FlinkNexmark(events).results(trial.input().pipeline()), BYTES, BYTES);
    }

    private void passThrough() {
        write(
                input(BYTES, BYTES)
                        .map(record -> Tuple2.of(record.f0, Payloads.transform(record.f1)), pairOf(BYTES, BYTES)),
                BYTES,
                BYTES);
    }

    private void calls(Service service) {
        write(
                AsyncDataStream.orderedWait(
                                input(BYTES, BYTES), new Call(service), 2, TimeUnit.MINUTES, service.concurrency())
                        .map(record -> Tuple2.of(record.f0, Payloads.transform(record.f1)), pairOf(BYTES, BYTES)),
                BYTES,
                BYTES);
    }

    private void wordCount() {
        sum(
                input(BYTES, STRING)
                        .flatMap(
                                (line, words) ->
                                        Lines.split(line.f1).forEach(word -> words.collect(Tuple2.of(word, 1L))),
                                pairOf(STRING, LONG)),
                STRING);
    }

    private <K> void sum(DataStream<Tuple2<K, Long>> amounts, Codec<K> keys) {
        // A reducer does not see the first record of a key, so steps are counted behind it.
        write(
                amounts.keyBy(record -> record.f0, keys.type)
                        .reduce((sum, next) -> Tuple2.of(sum.f0, sum.f1 + next.f1))
                        .map(
                                sum -> {
                                    Probe.step();
                                    return sum;
                                },
                                pairOf(keys, LONG)),
                keys,
                LONG);
    }

    private void join() {
        WatermarkStrategy<Tuple2<Long, Long>> watermarks = WatermarkStrategy.forBoundedOutOfOrderness(Events.GRACE);
        write(
                read(trial.inputTopic(), LONG, LONG, watermarks)
                        .keyBy(record -> record.f0, Types.LONG)
                        .intervalJoin(read(trial.secondInputTopic(), LONG, LONG, watermarks)
                                .keyBy(record -> record.f0, Types.LONG))
                        .between(Events.WINDOW.negated(), Events.WINDOW)
                        .process(new Joiner()),
                LONG,
                LONG);
    }

    private void json() {
        DataStream<Tuple2<Long, Orders.Order>> orders = read(
                trial.inputTopic(),
                LONG,
                Codec.json(Orders.Order.class),
                WatermarkStrategy.forBoundedOutOfOrderness(Orders.GRACE));
        DataStream<Tuple2<Long, Orders.Customer>> customers = read(
                trial.secondInputTopic(),
                LONG,
                Codec.json(Orders.Customer.class),
                WatermarkStrategy.<Tuple2<Long, Orders.Customer>>noWatermarks().withIdleness(Duration.ofSeconds(1)));
        write(
                orders.connect(customers)
                        .keyBy(order -> order.f0, customer -> customer.f0, Types.LONG)
                        .process(new CustomerTotals()),
                LONG,
                Codec.json(Orders.Totals.class));
    }

    private <K, V> DataStream<Tuple2<K, V>> input(Codec<K> keys, Codec<V> values) {
        return read(trial.inputTopic(), keys, values, WatermarkStrategy.noWatermarks());
    }

    private <K, V> DataStream<Tuple2<K, V>> read(
            String topic, Codec<K> keys, Codec<V> values, WatermarkStrategy<Tuple2<K, V>> watermarks) {
        Properties settings = new Properties();
        settings.putAll(EngineSettings.TUNED_CONSUMER);
        settings.putAll(EngineSettings.TUNED_SOCKETS);
        settings.setProperty("isolation.level", "read_committed");
        KafkaSourceBuilder<Tuple2<K, V>> source = KafkaSource.<Tuple2<K, V>>builder()
                .setBootstrapServers(trial.address())
                .setTopics(topic)
                .setGroupId(trial.id())
                .setClientIdPrefix(topic)
                .setProperties(settings)
                .setDeserializer(new Decoder<>(keys, values, isNexmark()));
        return environment.fromSource(source.build(), watermarks, topic);
    }

    private <K, V> void write(DataStream<Tuple2<K, V>> results, Codec<K> keys, Codec<V> values) {
        Properties settings = new Properties();
        settings.putAll(EngineSettings.TUNED_PRODUCER);
        settings.putAll(EngineSettings.TUNED_SOCKETS);
        settings.setProperty("transaction.timeout.ms", "600000"); // Flink's default exceeds the broker's maximum
        String topic = trial.outputTopic();
        results.sinkTo(KafkaSink.<Tuple2<K, V>>builder()
                .setBootstrapServers(trial.address())
                .setKafkaProducerConfig(settings)
                .setDeliveryGuarantee(DeliveryGuarantee.EXACTLY_ONCE)
                .setTransactionalIdPrefix(trial.id() + "-sink")
                .setRecordSerializer((record, context, timestamp) -> new ProducerRecord<>(
                        topic, null, timestamp, keys.encode.apply(record.f0), values.encode.apply(record.f1)))
                .build());
    }

    private static <K, V> TypeInformation<Tuple2<K, V>> pairOf(Codec<K> keys, Codec<V> values) {
        return Types.TUPLE(keys.type, values.type);
    }

    private interface Conversion<A, B> extends Function<A, B>, Serializable {}

    private record Codec<T>(TypeInformation<T> type, Conversion<byte[], T> decode, Conversion<T, byte[]> encode)
            implements Serializable {
        static <T> Codec<T> json(Class<T> type) {
            return new Codec<>(TypeInformation.of(type), bytes -> Json.read(bytes, type), Json::write);
        }
    }

    private record Decoder<K, V>(Codec<K> keys, Codec<V> values, boolean isNexmark)
            implements KafkaRecordDeserializationSchema<Tuple2<K, V>> {
        @Override
        public void deserialize(ConsumerRecord<byte[], byte[]> record, Collector<Tuple2<K, V>> out) {
            if (isNexmark) {
                InputGate.passed(record);
            }
            out.collect(Tuple2.of(keys.decode.apply(record.key()), values.decode.apply(record.value())));
        }

        @Override
        public TypeInformation<Tuple2<K, V>> getProducedType() {
            return pairOf(keys, values);
        }
    }

    private record Call(Service service) implements AsyncFunction<Tuple2<byte[], byte[]>, Tuple2<byte[], byte[]>> {
        @Override
        public void asyncInvoke(Tuple2<byte[], byte[]> record, ResultFuture<Tuple2<byte[], byte[]>> result) {
            var _ = service.call(record.copy()).thenAccept(response -> result.complete(List.of(response)));
        }
    }

    private static final class Joiner
            extends ProcessJoinFunction<Tuple2<Long, Long>, Tuple2<Long, Long>, Tuple2<Long, Long>> {
        private static final long serialVersionUID = 1L;

        @Override
        public void processElement(
                Tuple2<Long, Long> left, Tuple2<Long, Long> right, Context context, Collector<Tuple2<Long, Long>> out) {
            out.collect(Tuple2.of(left.f0, Events.join(left.f1, right.f1)));
        }
    }
}
