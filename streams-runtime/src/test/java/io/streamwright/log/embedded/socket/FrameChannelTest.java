package io.streamwright.log.embedded.socket;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class FrameChannelTest {
    private static final int ATTEMPTS = 2_000;

    @Test
    @SuppressWarnings("try") // the peer only keeps the connection open
    void closeDuringTheFirstRead_failsOnlyThatRead(@TempDir Path directory) throws IOException {
        var address = UnixDomainSocketAddress.of(directory.resolve("s"));
        ExecutorService reader = Executors.newSingleThreadExecutor();
        try (ServerSocketChannel listener = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
            listener.bind(address);
            for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
                try (SocketChannel peer = SocketChannel.open(address)) {
                    var channel = new FrameChannel(listener.accept());
                    var started = new AtomicBoolean();
                    Future<byte[]> read = reader.submit(() -> {
                        started.set(true);
                        return channel.read(1, Duration.ofMinutes(1));
                    });
                    while (!started.get()) {
                        Thread.onSpinWait();
                    }
                    // Varies the point of the read at which the channel closes.
                    for (int spin = 0; spin < attempt % 200; spin++) {
                        Thread.onSpinWait();
                    }

                    channel.close();

                    assertThatThrownBy(() -> read.get(1, TimeUnit.MINUTES)).hasCauseInstanceOf(IOException.class);
                }
            }
        } finally {
            reader.shutdownNow();
        }
    }
}
