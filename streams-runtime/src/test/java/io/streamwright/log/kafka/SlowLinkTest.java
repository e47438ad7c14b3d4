package io.streamwright.log.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.util.concurrent.RateLimiter;
import io.streamwright.harness.FreePorts;
import io.streamwright.harness.broker.KafkaBroker;
import io.streamwright.log.TopicSpec;
import io.streamwright.log.client.EngineLog;
import io.streamwright.log.client.LogProviders;
import io.streamwright.log.client.LogReader;
import io.streamwright.log.client.ReaderOptions;
import io.streamwright.testing.LongRuns;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A reader works off a backlog through a link that limits the broker's responses. */
@Tag("broker")
final class SlowLinkTest {
    private static final TopicPartition PARTITION = new TopicPartition("backlog", 0);
    private static final int RECORD_BYTES = 100;

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final AtomicLong transferredBytes = new AtomicLong();

    @AfterEach
    void close() {
        threads.shutdownNow();
    }

    @Test
    @LongRuns.Only
    void fetchThatOutlastsTheRequestTimeout_arrives() throws IOException {
        assertThat(bytesToRead(1_000_000, 100_000)).isPositive();
    }

    @Test
    @LongRuns.Only
    void fetchThatOutlastsTheFetchWait_isNotRepeated() throws IOException {
        assertThat(bytesToRead(10_000_000, 800_000)).isLessThan(15_000_000);
    }

    private long bytesToRead(int backlogBytes, int bytesPerSecond) throws IOException {
        int records = backlogBytes / RECORD_BYTES;
        int brokerPort = FreePorts.next();
        int linkPort = FreePorts.next();
        Map<String, String> settings = Map.of(
                "listener.security.protocol.map",
                "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,SLOW:PLAINTEXT",
                "advertised.listeners",
                "SLOW://127.0.0.1:" + linkPort);
        try (var link = new ServerSocket(linkPort, 0, InetAddress.getLoopbackAddress());
                KafkaBroker broker = KafkaBroker.start(settings, "SLOW://127.0.0.1:" + brokerPort);
                EngineLog log = LogProviders.open("127.0.0.1:" + linkPort, Map.of());
                LogReader reader = log.openReader(ReaderOptions.DEFAULT)) {
            var _ = threads.submit(() -> accept(link, brokerPort, RateLimiter.create(bytesPerSecond)));
            log.topics().create(new TopicSpec(PARTITION.topic(), 1, Map.of()));
            write(broker, records);
            reader.assign(Set.of(PARTITION));
            reader.seek(PARTITION, 0);

            await().pollInSameThread()
                    .pollInterval(Duration.ofMillis(1))
                    .atMost(Duration.ofMinutes(1))
                    .until(() -> {
                        reader.poll(Duration.ofMillis(100));
                        return reader.position(PARTITION) == records;
                    });
            return transferredBytes.get();
        }
    }

    private static void write(KafkaBroker broker, int records) {
        try (var producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", broker.address(), "max.in.flight.requests.per.connection", 1),
                new ByteArraySerializer(),
                new ByteArraySerializer())) {
            for (int record = 0; record < records; record++) {
                var _ = producer.send(new ProducerRecord<>(PARTITION.topic(), new byte[RECORD_BYTES]));
            }
        }
    }

    private Void accept(ServerSocket link, int brokerPort, RateLimiter rate) throws IOException {
        while (true) {
            Socket client = link.accept();
            Socket broker = new Socket(InetAddress.getLoopbackAddress(), brokerPort);
            var unusedRequests = threads.submit(() -> client.getInputStream().transferTo(broker.getOutputStream()));
            var unusedResponses = threads.submit(() -> forward(broker, client, rate));
        }
    }

    private Void forward(Socket from, Socket to, RateLimiter rate) throws IOException {
        try (from;
                to) {
            byte[] buffer = new byte[8_192];
            for (int length; (length = from.getInputStream().read(buffer)) > 0; ) {
                rate.acquire(length);
                to.getOutputStream().write(buffer, 0, length);
                transferredBytes.addAndGet(length);
            }
            return null;
        }
    }
}
