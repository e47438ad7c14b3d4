package io.streamwright.log.embedded.socket;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.common.primitives.Ints;
import io.streamwright.log.TopicSpec;
import io.streamwright.log.client.EngineLog;
import io.streamwright.log.client.LogProviders;
import io.streamwright.log.client.ReaderOptions;
import io.streamwright.log.client.WriterOptions;
import io.streamwright.log.embedded.protocol.ProducerIdentity;
import io.streamwright.testing.LongRuns;
import java.io.EOFException;
import java.io.IOException;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Callable;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Malformed requests and stalled clients, against a log in a JVM with a small heap. */
@Tag("process")
final class SocketFuzzTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final TopicPartition PARTITION = new TopicPartition("t", 0);
    private static final WriterOptions WRITER = new WriterOptions("fuzz", TIMEOUT, TIMEOUT);
    private static final int[] EDGES = {-1, 0, 1, Integer.MIN_VALUE, Integer.MAX_VALUE, 1 << 27, 1 << 16};

    @Test
    void malformedAndStalledClients_affectNobodyElse(@TempDir Path directory) throws Exception {
        String seed = Long.toString(LongRuns.seed(1));
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx128m",
                        "-XX:+ExitOnOutOfMemoryError",
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("java.class.path"),
                        SocketFuzzTest.class.getName(),
                        directory.toString(),
                        seed,
                        LongRuns.choose("20000", "400000"))
                .redirectErrorStream(true)
                .start();

        String output = new String(process.getInputStream().readAllBytes(), UTF_8);

        assertThat(process.waitFor()).as("-Dseed=%s%n%s", seed, output).isZero();
        assertThat(output).doesNotContain("Exception in thread");
    }

    /** Takes a directory, a seed and a number of frames. */
    public static void main(String[] args) throws IOException {
        SocketFile socket = new SocketFile(Path.of(args[0]));
        Random random = new Random(Long.parseLong(args[1]));
        int frames = Integer.parseInt(args[2]);
        fuzzDecoder(random, frames);
        try (EngineLog log =
                LogProviders.open("embedded:" + args[0], Map.of("application.id", "owner", "embedded.flush", "os"))) {
            log.topics().create(new TopicSpec("t", 1, Map.of()));
            fuzzServer(socket, random, frames / 40);
            sendExtremeSizes(socket);
            List<SocketChannel> stalled = new ArrayList<>();
            while (stalled.size() <= ClientQuota.MAX_CONNECTIONS + 20) {
                stalled.add(stall(whenAccepted(socket::connect), stalled.size()));
            }
            assertThatThrownBy(() -> {
                        while (stalled.size() < 10 * ClientQuota.MAX_CONNECTIONS) {
                            stalled.add(stall(socket.connect(), stalled.size()));
                        }
                    })
                    .as("the listener's backlog fills up")
                    .isInstanceOf(SocketException.class);
            try (Connection healthy = begin(socket)) {
                healthy.call(Request.APPEND, chunk());
                assertThat(healthy.call(Request.COMMIT, Request.None.NONE).nextOffsets())
                        .containsOnlyKeys(PARTITION);
            }
            stalled.forEach(FrameChannel::closeOrWarn);
        }
    }

    /** Any exception but the two for a bad request fails the test. */
    private static void fuzzDecoder(Random random, int frames) throws IOException {
        List<byte[]> corpus = new ArrayList<>(queries());
        corpus.addAll(List.of(
                Request.CREATE.encode(new TopicSpec("t", 1, Map.of("a", "b"))),
                Request.ALTER_CONFIG.encode(new Request.ConfigChange("t", Map.of("a", "b"), Set.of("c"))),
                Request.DELETE_RECORDS.encode(Map.of(PARTITION, 1L)),
                Request.BACKUP.encode(Path.of("target")),
                Request.RESUME_PRODUCER.encode(Map.entry(WRITER, new ProducerIdentity(1, 2))),
                Request.FETCH.encode(
                        new Fetch(Map.of(PARTITION, 0L), Map.of("t", Uuid.ZERO_UUID), ReaderOptions.DEFAULT, TIMEOUT)),
                Request.APPEND.encode(chunk())));
        int rejected = 0;
        for (int i = 0; i < frames; i++) {
            byte[] frame = corpus.get(random.nextInt(corpus.size())).clone();
            if (random.nextInt(4) == 0) {
                frame[3] = (byte) random.nextInt(42); // the argument of another type
            }
            Decoder in = Decoder.ofRequest(mutate(frame, 0, random));
            try {
                in.readLast(Request.readType(in).arguments());
            } catch (InvalidRequestException | UnsupportedVersionException expected) {
                rejected++;
            }
        }
        assertThat(rejected).isBetween(frames / 2, frames - frames / 100);
    }

    /** Keeps each request's code, since a mutation could otherwise become a valid deletion or backup. */
    private static void fuzzServer(SocketFile socket, Random random, int frames) throws IOException {
        int rejected = 0;
        try (FrameChannel channel = new FrameChannel(socket.connect())) {
            for (int i = 0; i < frames; i++) {
                assertThat(exchange(channel, mutate(queries().get(i % queries().size()), Integer.BYTES, random)))
                        .isNotEmpty();
                try (Connection writer = begin(socket)) {
                    try {
                        writer.call(Request.APPEND, mutate(chunk(), 0, random));
                    } catch (InvalidRequestException
                            | UnknownTopicOrPartitionException
                            | IllegalArgumentException expected) {
                        rejected++;
                        assertThatThrownBy(() -> writer.call(Request.COMMIT, Request.None.NONE))
                                .isInstanceOf(ConnectionLostException.class);
                    }
                }
            }
        }
        assertThat(rejected).isGreaterThan(frames / 2);
    }

    private static void sendExtremeSizes(SocketFile socket) throws IOException {
        for (int length : new int[] {-1, Request.MAX_BYTES + 1, Integer.MAX_VALUE}) {
            SocketChannel raw = socket.connect();
            try (FrameChannel channel = new FrameChannel(raw)) {
                raw.write(ByteBuffer.wrap(Ints.toByteArray(length)));
                assertThatThrownBy(() -> channel.read(1, TIMEOUT)).isInstanceOf(EOFException.class);
            }
        }
        try (Connection connection = new SocketConnection(socket)) {
            assertThatThrownBy(() -> connection.call(Request.TOPIC_IDS, Collections.nCopies(2_000_000, "")))
                    .isInstanceOf(InvalidRequestException.class)
                    .hasMessageContaining("elements");
        }
    }

    private static byte[] exchange(FrameChannel channel, byte[] request) throws IOException {
        channel.write(request, TIMEOUT);
        return channel.read(channel.readLength(Request.MAX_BYTES, TIMEOUT), TIMEOUT);
    }

    /** Sends none, some or all of the length of a request that never follows. */
    private static SocketChannel stall(SocketChannel channel, int index) throws IOException {
        channel.write(ByteBuffer.wrap(Ints.toByteArray(Request.MAX_BYTES), 0, index % 5));
        return channel;
    }

    /** Retries while the listener's backlog is full, as {@code SharedDirectory} does for real clients. */
    private static <T> T whenAccepted(Callable<T> connect) {
        return await().pollDelay(Duration.ZERO)
                .atMost(TIMEOUT)
                .pollInSameThread()
                .ignoreException(SocketException.class)
                .until(connect, Objects::nonNull);
    }

    private static Connection begin(SocketFile socket) {
        Connection connection = whenAccepted(() -> new SocketConnection(socket));
        connection.call(Request.RESUME_PRODUCER, Map.entry(WRITER, connection.call(Request.INIT_PRODUCER, WRITER)));
        connection.call(Request.BEGIN, Request.None.NONE);
        return connection;
    }

    private static List<byte[]> queries() {
        return List.of(
                Request.DESCRIBE.encode("topic"),
                Request.END_OFFSETS.encode(List.of(PARTITION, PARTITION)),
                Request.OFFSETS_AT.encode(Map.entry(List.of(PARTITION), 5L)),
                Request.COMMITTED_OFFSETS.encode(Map.entry("g", List.of(PARTITION))),
                Request.LAST_COMMITTED_OFFSETS.encode("g"),
                Request.INIT_PRODUCER.encode(new WriterOptions("mutated", TIMEOUT, TIMEOUT)));
    }

    private static byte[] chunk() throws IOException {
        List<byte[]> chunks = new ArrayList<>();
        try (RecordSpool records = new RecordSpool()) {
            records.add(PARTITION, 1, null, new byte[5], new Header[] {new RecordHeader("h", new byte[2])});
            records.forEachChunk(chunks::add);
        }
        return chunks.get(0);
    }

    private static byte[] mutate(byte[] bytes, int from, Random random) {
        for (int changes = random.nextInt(1, 4); changes > 0; changes--) {
            if (random.nextBoolean()) {
                bytes[random.nextInt(from, bytes.length)] = (byte) random.nextInt();
            } else {
                ByteBuffer.wrap(bytes)
                        .putInt(random.nextInt(from, bytes.length - 3), EDGES[random.nextInt(EDGES.length)]);
            }
        }
        return random.nextInt(4) == 0 ? Arrays.copyOf(bytes, random.nextInt(from, bytes.length + 8)) : bytes;
    }
}
