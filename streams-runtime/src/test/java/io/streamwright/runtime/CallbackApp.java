package io.streamwright.runtime;

import com.google.common.base.Defaults;
import com.google.common.reflect.Reflection;
import io.streamwright.StreamsBuilder;
import io.streamwright.Topology;
import io.streamwright.errors.CategoryTransactionErrorHandler;
import io.streamwright.errors.DeserializationExceptionHandler;
import io.streamwright.errors.ErrorClassifier;
import io.streamwright.errors.ProcessingExceptionHandler;
import io.streamwright.errors.ProductionExceptionHandler;
import io.streamwright.errors.TransactionErrorHandler;
import io.streamwright.kstream.Consumed;
import io.streamwright.kstream.Produced;
import io.streamwright.processor.PunctuationType;
import io.streamwright.processor.StandbyUpdateListener;
import io.streamwright.processor.StateRestoreListener;
import io.streamwright.processor.api.ContextualProcessor;
import io.streamwright.processor.api.EmitOnCommit;
import io.streamwright.processor.api.Processor;
import io.streamwright.processor.api.ProcessorContext;
import io.streamwright.processor.api.Record;
import io.streamwright.processor.assignment.ApplicationState;
import io.streamwright.processor.assignment.assignors.StickyTaskAssignor;
import io.streamwright.state.KeyValueBytesStoreSupplier;
import io.streamwright.state.KeyValueIterator;
import io.streamwright.state.KeyValueStore;
import io.streamwright.state.RocksDBConfigSetter;
import io.streamwright.state.Stores;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor.GroupAssignment;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor.GroupSubscription;
import org.apache.kafka.common.metrics.KafkaMetric;
import org.apache.kafka.common.metrics.MetricsReporter;
import org.apache.kafka.common.serialization.Deserializer;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.Serializer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.common.utils.Bytes;
import org.rocksdb.Options;

/** An application with every kind of user callback, each of which reports its calls to a hook. */
final class CallbackApp {
    static final String HOOK_SETTING = "test.hook";

    private final Hook hook;

    CallbackApp(Hook hook) {
        this.hook = hook;
    }

    /** Reads "in" and "global", and writes "out". Values "unreadable", "unprocessable" and "unwritable" go to the handlers. */
    StreamsApp create(AppHarness harness, boolean persistent, String... moreSettings) {
        Properties settings = harness.settings(moreSettings);
        settings.put(HOOK_SETTING, hook);
        settings.put("default.key.serde", DefaultSerde.class);
        settings.put("task.assignor.class", Assignor.class.getName());
        settings.put("rocksdb.config.setter", ConfigSetter.class);
        settings.put("metric.reporters", Reporter.class.getName());
        addHandlers(settings);
        StreamsApp app = harness.app(topology(persistent), settings);
        app.setStateListener((next, old) -> hook.called(UserCallback.STATE_LISTENER));
        app.setGlobalStateRestoreListener(listener(StateRestoreListener.class, UserCallback.RESTORE_LISTENER));
        app.setStandbyUpdateListener(listener(StandbyUpdateListener.class, UserCallback.STANDBY_LISTENER));
        return app;
    }

    private void addHandlers(Properties settings) {
        DeserializationExceptionHandler deserialization = (context, record, error) -> {
            hook.called(
                    record.topic().equals("in")
                            ? UserCallback.DESERIALIZATION_HANDLER
                            : UserCallback.GLOBAL_DESERIALIZATION_HANDLER);
            return error instanceof BadValue
                    ? DeserializationExceptionHandler.Response.resume()
                    : DeserializationExceptionHandler.Response.fail();
        };
        ProcessingExceptionHandler processing = (context, record, error) -> after(
                UserCallback.PROCESSING_HANDLER,
                error instanceof BadValue
                        ? ProcessingExceptionHandler.Response.resume()
                        : ProcessingExceptionHandler.Response.fail());
        ProductionExceptionHandler production = (context, record, error) ->
                after(UserCallback.PRODUCTION_HANDLER, ProductionExceptionHandler.Response.resume());
        TransactionErrorHandler transaction = context ->
                after(UserCallback.TRANSACTION_HANDLER, new CategoryTransactionErrorHandler().handle(context));
        ErrorClassifier classifier = (error, api) ->
                after(UserCallback.ERROR_CLASSIFIER, ErrorClassifier.standard().classify(error, api));
        settings.put("deserialization.exception.handler", deserialization);
        settings.put("processing.exception.handler", processing);
        settings.put("production.exception.handler", production);
        settings.put("transaction.error.handler", transaction);
        settings.put("transaction.error.classifier", classifier);
    }

    private Topology topology(boolean persistent) {
        StreamsBuilder builder = new StreamsBuilder();
        Serde<String> values = serde(UserCallback.SERIALIZER, UserCallback.DESERIALIZER);
        builder.addStateStore(Stores.keyValueStoreBuilder(
                persistent ? Stores.persistentKeyValueStore("rows") : Stores.inMemoryKeyValueStore("rows"),
                Serdes.String(),
                serde(UserCallback.STORE_SERIALIZER, UserCallback.STORE_DESERIALIZER)));
        builder.addStateStore(Stores.keyValueStoreBuilder(new CustomStoreSupplier(), Serdes.String(), Serdes.String()));
        builder.stream(
                        "in",
                        Consumed.<String, String>with(null, values)
                                .withTimestampExtractor((record, time) -> after(UserCallback.TIMESTAMP_EXTRACTOR, 0L)))
                .process(() -> after(UserCallback.SUPPLIER, new TaskProcessor()), "rows", "custom")
                .mapValues(value -> after(UserCallback.MAPPER, value))
                .to(
                        (key, value, context) -> after(
                                UserCallback.TOPIC_EXTRACTOR, value.equals("unwritable") ? "no such topic" : "out"),
                        Produced.with(
                                Serdes.String(),
                                values,
                                (topic, key, value, count) -> after(UserCallback.PARTITIONER, Optional.empty())));
        builder.addGlobalStore(
                Stores.keyValueStoreBuilder(
                                Stores.inMemoryKeyValueStore("global-rows"), Serdes.String(), Serdes.String())
                        .withLoggingDisabled(),
                "global",
                Consumed.with(Serdes.String(), serde(UserCallback.SERIALIZER, UserCallback.GLOBAL_DESERIALIZER))
                        .withTimestampExtractor((record, time) -> after(UserCallback.GLOBAL_TIMESTAMP_EXTRACTOR, 0L)),
                () -> after(UserCallback.GLOBAL_SUPPLIER, new GlobalProcessor()));
        return builder.build();
    }

    private Serde<String> serde(UserCallback serializer, UserCallback deserializer) {
        return Serdes.serdeFrom(
                (topic, value) -> after(serializer, value.getBytes(StandardCharsets.UTF_8)),
                (topic, bytes) ->
                        after(deserializer, rejecting("unreadable", new String(bytes, StandardCharsets.UTF_8))));
    }

    private static String rejecting(String bad, String value) {
        if (value.equals(bad)) {
            throw new BadValue();
        }
        return value;
    }

    private <T> T listener(Class<T> type, UserCallback callback) {
        return Reflection.newProxy(type, (proxy, method, arguments) -> after(callback, null));
    }

    private <T> T after(UserCallback callback, T result) {
        hook.called(callback);
        return result;
    }

    enum UserCallback {
        DEFAULT_SERDE,
        DESERIALIZER,
        SERIALIZER,
        STORE_SERIALIZER,
        STORE_DESERIALIZER,
        STORE_SUPPLIER,
        STORE_INIT,
        STORE_PUT,
        STORE_CLOSE,
        TIMESTAMP_EXTRACTOR,
        TOPIC_EXTRACTOR,
        PARTITIONER,
        MAPPER,
        SUPPLIER,
        INIT,
        PROCESS,
        EMIT_ON_COMMIT,
        CLOSE,
        STREAM_TIME_PUNCTUATOR,
        WALL_CLOCK_PUNCTUATOR,
        GLOBAL_DESERIALIZER,
        GLOBAL_TIMESTAMP_EXTRACTOR,
        GLOBAL_SUPPLIER,
        GLOBAL_INIT,
        GLOBAL_PROCESS,
        GLOBAL_CLOSE,
        GLOBAL_DESERIALIZATION_HANDLER,
        DESERIALIZATION_HANDLER,
        PROCESSING_HANDLER,
        PRODUCTION_HANDLER,
        TRANSACTION_HANDLER,
        ERROR_CLASSIFIER,
        STATE_LISTENER,
        RESTORE_LISTENER,
        STANDBY_LISTENER,
        ASSIGNOR_CONFIGURE,
        ASSIGNOR_ASSIGN,
        ASSIGNOR_RESULT,
        ROCKSDB_SET_CONFIG,
        ROCKSDB_CLOSE,
        REPORTER_CHANGE,
        REPORTER_TASK_CHANGE,
        REPORTER_REMOVAL,
        REPORTER_CLOSE
    }

    interface Hook {
        void called(UserCallback callback);

        static Hook in(Map<String, ?> settings) {
            return (Hook) settings.get(HOOK_SETTING);
        }
    }

    private static final class BadValue extends RuntimeException {
        private static final long serialVersionUID = 1L;
    }

    private final class TaskProcessor extends ContextualProcessor<String, String, String, String>
            implements EmitOnCommit {
        @Override
        public void init(ProcessorContext<String, String> context) {
            super.init(context);
            hook.called(UserCallback.INIT);
            context.schedule(
                    Duration.ofMillis(1),
                    PunctuationType.STREAM_TIME,
                    time -> hook.called(UserCallback.STREAM_TIME_PUNCTUATOR));
            context.schedule(
                    Duration.ofMillis(200),
                    PunctuationType.WALL_CLOCK_TIME,
                    time -> hook.called(UserCallback.WALL_CLOCK_PUNCTUATOR));
        }

        @Override
        public void process(Record<String, String> record) {
            hook.called(UserCallback.PROCESS);
            KeyValueStore<String, String> rows = context().getStateStore("rows");
            rows.put(record.key(), rejecting("unprocessable", record.value()));
            context().<KeyValueStore<String, String>>getStateStore("custom").put(record.key(), record.value());
            context().forward(record.withValue(rows.get(record.key())));
        }

        @Override
        public void emitPending() {
            hook.called(UserCallback.EMIT_ON_COMMIT);
        }

        @Override
        public void close() {
            hook.called(UserCallback.CLOSE);
        }
    }

    private final class CustomStoreSupplier implements KeyValueBytesStoreSupplier {
        @Override
        public String name() {
            return "custom";
        }

        @Override
        public String metricsScope() {
            return name();
        }

        @Override
        @SuppressWarnings("unchecked") // a proxy has a raw type
        public KeyValueStore<Bytes, byte[]> get() {
            hook.called(UserCallback.STORE_SUPPLIER);
            return Reflection.newProxy(KeyValueStore.class, (proxy, method, arguments) -> switch (method.getName()) {
                case "init" -> after(UserCallback.STORE_INIT, null);
                case "put", "putAll" -> after(UserCallback.STORE_PUT, null);
                case "close" -> after(UserCallback.STORE_CLOSE, null);
                case "name" -> name();
                case "all", "range" ->
                    Reflection.newProxy(
                            KeyValueIterator.class, (empty, call, none) -> Defaults.defaultValue(call.getReturnType()));
                default -> Defaults.defaultValue(method.getReturnType());
            });
        }
    }

    private final class GlobalProcessor implements Processor<String, String, Void, Void> {
        @Override
        public void init(ProcessorContext<Void, Void> context) {
            hook.called(UserCallback.GLOBAL_INIT);
        }

        @Override
        public void process(Record<String, String> record) {
            hook.called(UserCallback.GLOBAL_PROCESS);
        }

        @Override
        public void close() {
            hook.called(UserCallback.GLOBAL_CLOSE);
        }
    }

    public static final class DefaultSerde implements Serde<String> {
        private Hook hook;

        @Override
        public void configure(Map<String, ?> settings, boolean isKey) {
            hook = Hook.in(settings);
        }

        @Override
        public Serializer<String> serializer() {
            return new StringSerializer();
        }

        @Override
        public Deserializer<String> deserializer() {
            hook.called(UserCallback.DEFAULT_SERDE);
            return new StringDeserializer();
        }
    }

    public static final class Assignor extends StickyTaskAssignor {
        private Hook hook;

        @Override
        public void configure(Map<String, ?> settings) {
            hook = Hook.in(settings);
            hook.called(UserCallback.ASSIGNOR_CONFIGURE);
        }

        @Override
        public TaskAssignment assign(ApplicationState state) {
            hook.called(UserCallback.ASSIGNOR_ASSIGN);
            return super.assign(state);
        }

        @Override
        public void onAssignmentComputed(
                GroupAssignment assignment, GroupSubscription subscription, AssignmentError error) {
            hook.called(UserCallback.ASSIGNOR_RESULT);
        }
    }

    public static final class ConfigSetter implements RocksDBConfigSetter {
        private Hook hook;

        @Override
        public void setConfig(String store, Options options, Map<String, Object> settings) {
            hook = Hook.in(settings);
            hook.called(UserCallback.ROCKSDB_SET_CONFIG);
        }

        @Override
        public void close(String store, Options options) {
            hook.called(UserCallback.ROCKSDB_CLOSE);
        }
    }

    public static final class Reporter implements MetricsReporter {
        private Hook hook;

        @Override
        public void configure(Map<String, ?> settings) {
            hook = Hook.in(settings);
        }

        @Override
        public void init(List<KafkaMetric> metrics) {}

        @Override
        public void metricChange(KafkaMetric metric) {
            if (isWatched(metric)) {
                boolean isOfTask = metric.metricName().group().equals("stream-task-metrics");
                hook.called(isOfTask ? UserCallback.REPORTER_TASK_CHANGE : UserCallback.REPORTER_CHANGE);
            }
        }

        @Override
        public void metricRemoval(KafkaMetric metric) {
            if (isWatched(metric)) {
                hook.called(UserCallback.REPORTER_REMOVAL);
            }
        }

        /** Limits the failures, each of which is logged with its stack trace, to a few of the hundreds of metrics. */
        private static boolean isWatched(KafkaMetric metric) {
            return metric.metricName().name().equals("commit-total");
        }

        @Override
        public void close() {
            hook.called(UserCallback.REPORTER_CLOSE);
        }
    }
}
