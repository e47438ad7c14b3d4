package io.streamwright.environment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.streamwright.StreamsBuilder;
import io.streamwright.StreamsConfig;
import io.streamwright.harness.broker.KafkaBroker;
import io.streamwright.runtime.StreamsApp;
import io.streamwright.testing.MockProcessorContext;
import io.streamwright.testing.TopologyTestDriver;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.serialization.Serdes;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class EnvironmentTest {
    @TempDir
    Path directory;

    @Test
    @Tag("slow")
    void oldestDependenciesInAFatJar_runOnTheEmbeddedLog() throws Exception {
        run(new IsolatedLoader(), ClassLoader.getSystemClassLoader(), "embedded:" + directory.resolve("log"));
    }

    @Test
    @Tag("broker")
    void oldestDependenciesInAFatJar_runOnKafkaAndLeaveTheGroup() throws Exception {
        String address = KafkaBroker.shared().address();

        run(new IsolatedLoader(), ClassLoader.getPlatformClassLoader(), address);

        try (Admin admin = Admin.create(Map.of("bootstrap.servers", address))) {
            assertThat(admin.describeConsumerGroups(List.of("isolated"))
                            .all()
                            .get()
                            .get("isolated")
                            .members())
                    .isEmpty();
        }
    }

    @Test
    void clientsBelowTheSupportedRange_areRejectedWithTheRequiredVersion() throws Exception {
        var older = new IsolatedLoader() {
            @Override
            protected Class<?> findClass(String name) throws ClassNotFoundException {
                if (name.contains("Voter")) { // these classes came with 3.9
                    throw new ClassNotFoundException(name);
                }
                return super.findClass(name);
            }
        };

        assertThatThrownBy(() -> run(older, older, "memory:older"))
                .cause()
                .hasMessageContaining("needs kafka-clients 3.9.1 or later");
    }

    @Test
    void placeholderAddressInDefaults_isRejectedOnlyWhenALogIsOpened() {
        var common = new Properties();
        common.putAll(Map.of(
                "application.id",
                "app",
                "bootstrap.servers",
                "dummy",
                "state.dir",
                directory.toString(),
                "default.key.serde",
                Serdes.StringSerde.class,
                "default.value.serde",
                Serdes.StringSerde.class));
        var settings = new Properties(common);
        var builder = new StreamsBuilder();
        builder.stream("in").to("out");
        var topology = builder.build();

        new TopologyTestDriver(topology, settings).close();
        assertThat(new MockProcessorContext<>(settings).keySerde()).isInstanceOf(Serdes.StringSerde.class);
        try (var app = new StreamsApp(topology, settings)) {
            assertThatThrownBy(app::start)
                    .isInstanceOf(ConfigException.class)
                    .hasMessageContainingAll("dummy", "host:port");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "my app"})
    void placeholderApplicationId_isRejectedByAnApplication(String id) {
        var config = new StreamsConfig(Map.of("application.id", id, "bootstrap.servers", "memory:id"));
        var builder = new StreamsBuilder();
        builder.stream("in").to("out");

        assertThatThrownBy(() -> new StreamsApp(builder.build(), config))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("application.id");
    }

    private void run(IsolatedLoader library, ClassLoader context, String address) throws Exception {
        Thread thread = Thread.currentThread();
        ClassLoader original = thread.getContextClassLoader();
        thread.setContextClassLoader(context);
        try (library) {
            library.loadClass(CountingJob.class.getName())
                    .getMethod("run", String.class, Path.class)
                    .invoke(null, address, directory.resolve("state"));
            assertThat(thread.getContextClassLoader()).isSameAs(context);
        } finally {
            thread.setContextClassLoader(original);
        }
    }
}
