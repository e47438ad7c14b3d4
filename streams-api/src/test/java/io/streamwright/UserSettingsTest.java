package io.streamwright;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.streamwright.errors.ErrorCategory;
import io.streamwright.errors.ErrorClassifier;
import io.streamwright.errors.LogAndContinueExceptionHandler;
import io.streamwright.errors.StreamsException;
import io.streamwright.kstream.Materialized;
import io.streamwright.kstream.WindowedSerdes;
import io.streamwright.settings.CommitLimits;
import io.streamwright.state.RocksDBConfigSetter;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.provider.FileConfigProvider;
import org.apache.kafka.common.serialization.Serdes;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.rocksdb.Options;

/** Settings as people write them, often for Kafka Streams. */
final class UserSettingsTest {
    private static final AtomicBoolean SETTER_INITIALIZED = new AtomicBoolean();

    @ParameterizedTest
    @ValueSource(strings = {"dummy", "dummy config", "localhost", "dummy:123456", "mock://test", ""})
    void placeholderAddress_isAccepted(String address) {
        assertThat(config("bootstrap.servers=" + address).bootstrapServers()).isEqualTo(address);
    }

    @Test
    void atLeastOnce_configuresExactlyOnceClients() {
        Properties settings = settings(
                "processing.guarantee=at_least_once",
                "acks=1",
                "retries=0",
                "max.in.flight.requests.per.connection=10");

        assertThat(new StreamsConfig(settings).getProducerConfigs("c"))
                .containsEntry("acks", "all")
                .doesNotContainKeys("retries", "max.in.flight.requests.per.connection");
        assertThat(new StreamsConfig(settings).getMainConsumerConfigs("g", "c", 1))
                .containsEntry("isolation.level", "read_committed");
    }

    @ParameterizedTest
    @CsvSource({"5000, 5000, 10000", "10000, 10000, 20000", "9223372036854775807, 60000, 120000"})
    void longCommitInterval_getsATimeoutThatFits(long configured, long interval, long timeout) {
        assertThat(config("commit.interval.ms=" + configured).commitLimits())
                .returns(interval, CommitLimits::commitIntervalMs)
                .returns(timeout, CommitLimits::transactionTimeoutMs);
    }

    @Test
    void customSetting_reachesEveryClient() {
        StreamsConfig config = config("audit.url=all", "producer.audit.url=producer", "poll.ms=1");

        assertThat(config.getProducerConfigs("c")).containsEntry("audit.url", "producer");
        assertThat(List.of(
                        config.getAdminConfigs("c"),
                        config.getMainConsumerConfigs("g", "c", 1),
                        config.getRestoreConsumerConfigs("c"),
                        config.getGlobalConsumerConfigs("c")))
                .allSatisfy(client -> assertThat(client)
                        .containsEntry("audit.url", "all")
                        .doesNotContainKeys("producer.audit.url", "poll.ms"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "rack.aware.assignment.tags=zone",
                "client.tag.a23456789012345678901=x",
                "client.tag.zone=a234567890123456789012345678901",
                "client.tag.a=1;client.tag.b=1;client.tag.c=1;client.tag.d=1;client.tag.e=1;client.tag.f=1",
                "window.size.ms=long"
            })
    void invalidSettings_areRejectedAsByKafkaStreams(String lines) {
        Properties settings = settings(lines.split(";", -1));

        assertThatThrownBy(() -> new StreamsConfig(settings))
                .isInstanceOf(ConfigException.class)
                .hasSameClassAs(catchThrowable(() -> new org.apache.kafka.streams.StreamsConfig(settings)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"6", "many"})
    void invalidMaxInFlight_isRejectedAsByKafkaStreams(String value) {
        Properties settings =
                settings("processing.guarantee=exactly_once_v2", "max.in.flight.requests.per.connection=" + value);
        var ours = new StreamsConfig(settings);
        var theirs = new org.apache.kafka.streams.StreamsConfig(settings);

        assertThatThrownBy(() -> ours.getProducerConfigs("c"))
                .hasSameClassAs(catchThrowable(() -> theirs.getProducerConfigs("c")));
    }

    @Test
    void nestedDefaultsOfAnyType_areRead() {
        ErrorClassifier classifier = (error, api) -> ErrorCategory.ABORTABLE;
        Properties common = settings("poll.ms=1", "num.stream.threads=2");
        common.put("default.key.serde", Serdes.LongSerde.class);
        var service = new Properties(common);
        service.put("num.stream.threads", 3);
        service.put("transaction.error.classifier", classifier);
        var instance = new Properties(service);
        instance.put("poll.ms", 7);
        instance.put("custom", settings("application.id=other"));

        var config = new StreamsConfig(instance);

        assertThat(config.originals())
                .containsEntry("application.id", "app")
                .containsEntry("num.stream.threads", 3)
                .containsEntry("poll.ms", 7);
        assertThat(config.defaultKeySerde()).isInstanceOf(Serdes.LongSerde.class);
        assertThat(config.errorClassifier()).isSameAs(classifier);
    }

    @ParameterizedTest
    @CsvSource({
        "errors.dead.letter.queue.topic.name, dead",
        "embedded.flush, os",
        "topic.cleanup.policy, compact",
        "client.tag.zone, a",
        "producer.compression.type, none"
    })
    void blanksAroundAValue_areTrimmedUnlessTheSettingIsCustom(String name, String value) {
        assertThat(config(name + "= " + value + " \t\r", "separator=, ").originals())
                .containsEntry(name, value)
                .containsEntry("separator", ", ");
    }

    @Test
    void configProviderVariable_isResolvedBeforeValidation() {
        // Relative, because the colon after a drive letter would end the path in a variable.
        String file = "src/test/resources/provided-values.properties";

        StreamsConfig config = config(
                "config.providers=file",
                "config.providers.file.class=" + FileConfigProvider.class.getName(),
                "num.stream.threads=${file:" + file + ":threads}");

        assertThat(config.getInt("num.stream.threads")).isEqualTo(4);
    }

    @Test
    @SuppressWarnings("deprecation") // the subject of the test
    void deprecatedSettings_takeEffect() {
        Properties settings = settings();
        settings.put(StreamsConfig.CACHE_MAX_BYTES_BUFFERING_CONFIG, 0);
        settings.put(StreamsConfig.DEFAULT_DSL_STORE_CONFIG, StreamsConfig.IN_MEMORY);
        settings.put(
                StreamsConfig.DEFAULT_DESERIALIZATION_EXCEPTION_HANDLER_CLASS_CONFIG,
                LogAndContinueExceptionHandler.class);
        settings.put(StreamsConfig.DEFAULT_KEY_SERDE_CLASS_CONFIG, WindowedSerdes.TimeWindowedSerde.class);
        settings.put(StreamsConfig.WINDOWED_INNER_CLASS_SERDE, Serdes.StringSerde.class.getName());
        settings.put(StreamsConfig.WINDOW_SIZE_MS_CONFIG, 10);

        var config = new StreamsConfig(settings);

        assertThat(config.cacheMaxBytes()).isZero();
        assertThat(new TopologyConfig(config).resolveDslStoreSuppliers()).contains(Materialized.StoreType.IN_MEMORY);
        assertThat(config.defaultDeserializationExceptionHandler()).isInstanceOf(LogAndContinueExceptionHandler.class);
        Object key = config.defaultKeySerde().deserializer().deserialize("t", new byte[] {'k', 0, 0, 0, 0, 0, 0, 0, 5});
        assertThat(key).hasToString("[k@5/15]");
    }

    @Test
    void misconfiguredDefaultSerde_namesBothSettings() {
        StreamsConfig config = config("default.key.serde=" + WindowedSerdes.SessionWindowedSerde.class.getName());

        assertThatThrownBy(config::defaultKeySerde)
                .isInstanceOf(StreamsException.class)
                .hasMessageContainingAll("default.key.serde", "windowed.inner.serializer.class");
    }

    /** Stands for a class whose static fields need RocksDB's native library, which is loaded later. */
    public static final class EagerSetter implements RocksDBConfigSetter {
        static {
            SETTER_INITIALIZED.set(true);
        }

        @Override
        public void setConfig(String store, Options options, Map<String, Object> configs) {}

        @Override
        public void close(String store, Options options) {}
    }

    @Test
    void classGivenByName_isNotInitializedYet() {
        StreamsConfig config = config("rocksdb.config.setter=" + EagerSetter.class.getName());

        assertThat(config.getClass("rocksdb.config.setter")).isEqualTo(EagerSetter.class);
        assertThat(SETTER_INITIALIZED).isFalse();
    }

    private static StreamsConfig config(String... lines) {
        return new StreamsConfig(settings(lines));
    }

    private static Properties settings(String... lines) {
        var settings = new Properties();
        settings.put("application.id", "app");
        settings.put("bootstrap.servers", "dummy");
        for (String line : lines) {
            String[] parts = line.split("=", 2);
            settings.put(parts[0], parts[1]);
        }
        return settings;
    }
}
