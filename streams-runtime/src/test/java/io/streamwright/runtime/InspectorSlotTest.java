package io.streamwright.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.streamwright.StreamsBuilder;
import io.streamwright.Topology;
import io.streamwright.errors.MissingSourceTopicException;
import io.streamwright.errors.StreamsException;
import io.streamwright.errors.UnknownStateStoreException;
import io.streamwright.kstream.Grouped;
import io.streamwright.kstream.KGroupedStream;
import io.streamwright.kstream.Materialized;
import io.streamwright.kstream.SessionWindows;
import io.streamwright.kstream.TimeWindows;
import io.streamwright.runtime.inspection.Inspector;
import io.streamwright.runtime.inspection.Inspector.StoreEntry;
import io.streamwright.settings.ClassLoading;
import io.streamwright.state.Stores;
import io.streamwright.testing.Fault;
import io.streamwright.testing.FaultyLog;
import io.streamwright.testing.LogCall;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.serialization.Serdes;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** How an application starts, serves and closes an inspector that only its own class loader has registered. */
final class InspectorSlotTest extends StandstillFixture {

    private final FaultyLog log = new FaultyLog();
    private URLClassLoader withInspector;

    @BeforeEach
    void register() throws IOException {
        connect("memory:" + id);
        Path services = Files.createDirectories(directory.resolve("classes/META-INF/services"));
        Files.writeString(services.resolve(Inspector.Provider.class.getName()), SocketProvider.class.getName());
        withInspector = new URLClassLoader(
                new URL[] {directory.resolve("classes").toUri().toURL()},
                getClass().getClassLoader());
    }

    @AfterEach
    void unregister() throws IOException {
        withInspector.close();
    }

    private StreamsApp inspected(Topology topology, String listen) {
        return ClassLoading.call(
                withInspector, () -> new StreamsApp(topology, settings("disk", "inspect.listen", listen), log));
    }

    @Test
    void missingArtifact_isNamed() {
        try (StreamsApp app = app(copy(), "disk", "inspect.listen", "127.0.0.1:0")) {
            assertThatThrownBy(app::start)
                    .isInstanceOf(ConfigException.class)
                    .hasMessageContaining("Add the dependency io.streamwright:streams-inspector");
        }
    }

    @Test
    void unresolvableHost_isNamed() {
        Properties settings = settings("disk", "inspect.listen", "[no:address]:0", "inspect.token", "s3cret");
        try (StreamsApp app = ClassLoading.call(withInspector, () -> new StreamsApp(copy(), settings, log))) {
            assertThatThrownBy(app::start)
                    .isInstanceOf(ConfigException.class)
                    .hasMessageStartingWith("inspect.listen = [no:address]:0 is refused: the host is unknown.");
        }
    }

    @Test
    void takenPort_failsTheStartBeforeTheLogIsOpened() throws IOException {
        Fault opened = log.at(LogCall.OPEN_LOG).watch();
        try (var taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                StreamsApp app = inspected(copy(), "127.0.0.1:" + taken.getLocalPort())) {
            assertThatThrownBy(app::start)
                    .isInstanceOf(StreamsException.class)
                    .hasMessageContaining("cannot listen on inspect.listen = 127.0.0.1:" + taken.getLocalPort());
            assertThat(opened.fired()).isZero();
        }
    }

    @Test
    void slowStart_isExplainedByReadiness() throws Exception {
        Fault joining = log.at(LogCall.JOIN).hold();
        try (StreamsApp app = inspected(copy(), "127.0.0.1:0")) {
            CompletableFuture<Void> start = CompletableFuture.runAsync(app::start);
            joining.awaitFired(AppHarness.LONG);
            InstanceStatus status = SocketProvider.instance.status();
            boolean listens = app.inspectorAddress().isPresent();
            joining.release();
            start.join();

            assertThat(listens).isTrue();
            assertThat(status.liveness().ok()).isTrue();
            assertThat(status.readiness())
                    .isEqualTo(new InstanceStatus.Health(
                            false, "The application is starting, and waits for the log to join the group."));
        }
    }

    @Test
    void failedStart_closesTheInspector() {
        StreamsBuilder builder = new StreamsBuilder();
        builder.stream("missing").foreach((key, value) -> {});
        StreamsApp app = inspected(builder.build(), "127.0.0.1:0");

        assertThatThrownBy(app::start).isInstanceOf(MissingSourceTopicException.class);

        assertThat(SocketProvider.socket.isClosed()).isTrue();
    }

    @Test
    void failure_leavesTheInspectorOpenUntilClose() {
        log.at(LogCall.COMMIT).fail(() -> new TopicAuthorizationException("refused"));
        writeOnes(1);
        try (StreamsApp app = inspected(copy(), "127.0.0.1:0")) {
            app.start();
            AppHarness.awaitFailure(app);
            assertThat(SocketProvider.socket.isClosed()).isFalse();
            assertThat(SocketProvider.instance.log()).isEmpty();
        }
        assertThat(SocketProvider.socket.isClosed()).isTrue();
    }

    @Test
    void lookUp_readsEachKindOfStoreWithItsSerdes() throws Exception {
        harness.write(
                input,
                List.of(
                        new ProducerRecord<>(input, 0, 1_000L, "a", "7"),
                        new ProducerRecord<>(input, 0, 61_000L, "a", "7")));
        StreamsBuilder builder = new StreamsBuilder();
        var records = builder.<String, String>stream(input);
        KGroupedStream<Long, String> byNumber =
                records.groupBy((key, value) -> Long.valueOf(value), Grouped.with(Serdes.Long(), Serdes.String()));
        byNumber.count(Materialized.as("counts"));
        byNumber.windowedBy(TimeWindows.ofSizeAndGrace(Duration.ofMinutes(1), Duration.ofHours(1)))
                .count(Materialized.as("windows"));
        records.groupByKey()
                .windowedBy(SessionWindows.ofInactivityGapWithNoGrace(Duration.ofHours(1)))
                .count(Materialized.as("sessions"));
        records.toTable(Materialized.as(Stores.persistentVersionedKeyValueStore("versions", Duration.ofHours(1))));
        try (StreamsApp app = inspected(builder.build(), "127.0.0.1:0")) {
            app.start();
            awaitCaughtUp(app);
            Inspector.Instance instance = SocketProvider.instance;

            assertThat(instance.lookUp("counts", "7", 10))
                    .extracting(StoreEntry::value, StoreEntry::timestampMs)
                    .containsExactly(tuple(2L, OptionalLong.of(61_000)));
            assertThat(instance.lookUp("counts", "8", 10)).isEmpty();
            assertThat(instance.lookUp("windows", "7", 10))
                    .extracting(entry -> entry.windowEndMs().getAsLong())
                    .containsExactly(120_000L, 60_000L);
            assertThat(instance.lookUp("windows", "7", 1)).hasSize(1);
            assertThat(instance.lookUp("sessions", "a", 10))
                    .extracting(StoreEntry::value, StoreEntry::windowStartMs)
                    .containsExactly(tuple(2L, OptionalLong.of(1_000)));
            assertThat(instance.lookUp("versions", "a", 10))
                    .extracting(StoreEntry::value, StoreEntry::timestampMs)
                    .containsExactly(tuple("7", OptionalLong.of(61_000)));
            assertThatThrownBy(() -> instance.lookUp("counts", "seven", 10))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("LongDeserializer");
            assertThatThrownBy(() -> instance.lookUp("none", "7", 10)).isInstanceOf(UnknownStateStoreException.class);
        }
        assertThat(SocketProvider.socket.isClosed()).isTrue();
    }

    /** Binds the address and serves nothing. */
    public static final class SocketProvider implements Inspector.Provider {
        static volatile ServerSocket socket;
        static volatile Inspector.Instance instance;

        @Override
        public Inspector start(InetSocketAddress address, Inspector.Instance inspected) throws IOException {
            var bound = new ServerSocket(address.getPort(), 1, address.getAddress());
            socket = bound;
            instance = inspected;
            return new Inspector() {
                @Override
                public InetSocketAddress address() {
                    return (InetSocketAddress) bound.getLocalSocketAddress();
                }

                @Override
                public void close() {
                    try {
                        bound.close();
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                }
            };
        }
    }
}
