package io.streamwright.harness.broker;

import io.streamwright.harness.FreePorts;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Forwards connections on loopback with a latency that can change. It does not limit their throughput. Thread-safe. */
public final class DelayingProxy implements Closeable {
    private static final Logger LOG = LoggerFactory.getLogger(DelayingProxy.class);

    private final ServerSocket listener = new ServerSocket(FreePorts.next(), 200, InetAddress.getLoopbackAddress());
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private volatile Duration oneWay = Duration.ZERO;
    private volatile CountDownLatch mended = new CountDownLatch(0);

    public DelayingProxy(int serverPort) throws IOException {
        run(threads, () -> {
            while (true) {
                Socket client = listener.accept();
                run(threads, () -> serve(client, serverPort));
            }
        });
    }

    public int port() {
        return listener.getLocalPort();
    }

    /** Sets the time that is added to each round trip, also on open connections. */
    public void delay(Duration roundTrip) {
        oneWay = roundTrip.dividedBy(2);
    }

    /** Forwards nothing during an action. As in a broken network, the connections stay open, and their bytes arrive afterwards. */
    public void cutOff(Runnable action) {
        var cut = new CountDownLatch(1);
        mended = cut;
        try {
            action.run();
        } finally {
            cut.countDown();
        }
    }

    private void serve(Socket client, int serverPort) throws IOException, InterruptedException {
        try (client;
                Socket server = new Socket(InetAddress.getLoopbackAddress(), serverPort)) {
            run(threads, () -> forward(client, server));
            forward(server, client);
        }
    }

    private void forward(Socket from, Socket to) throws IOException, InterruptedException {
        ExecutorService inTransit = Executors.newSingleThreadExecutor();
        try {
            to.setTcpNoDelay(true);
            byte[] buffer = new byte[65_536];
            for (int length; (length = from.getInputStream().read(buffer)) >= 0; ) {
                mended.await();
                byte[] bytes = Arrays.copyOf(buffer, length);
                long arrivalNanos = System.nanoTime() + oneWay.toNanos();
                run(inTransit, () -> {
                    TimeUnit.NANOSECONDS.sleep(arrivalNanos - System.nanoTime());
                    to.getOutputStream().write(bytes);
                });
            }
        } finally {
            try (to) {
                inTransit.shutdown();
                inTransit.awaitTermination(1, TimeUnit.MINUTES);
            }
        }
    }

    private static void run(ExecutorService executor, Transfer transfer) {
        executor.execute(() -> {
            try {
                transfer.run();
            } catch (IOException e) {
                LOG.debug("a socket of the proxy has closed, and its peer with it", e);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        });
    }

    /** Refuses new connections. Open ones last until either end closes them. */
    @Override
    public void close() throws IOException {
        listener.close();
        threads.shutdown();
    }

    private interface Transfer {
        void run() throws IOException, InterruptedException;
    }
}
