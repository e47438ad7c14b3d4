package io.streamwright.log.kafka.faults;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.streamwright.harness.FreePorts;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * Forwards the requests of SASL/PLAIN clients to one broker, and decides the fate of each by its user and type.
 *
 * <p>Thread-safe. Its threads end with the exception of a closed socket.
 */
final class WireProxy implements Closeable {
    private static final Pattern LOGIN = Pattern.compile("\0([a-z][a-z0-9-]*)\0a password");
    private static final int API_KEY_AT = 4;
    private static final int REQUEST_ID_AT = 8;
    private static final int RESPONSE_ID_AT = 4;

    private final ServerSocket listener = new ServerSocket(FreePorts.next(), 200, InetAddress.getLoopbackAddress());
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final int brokerPort;
    private final BiFunction<String, ApiKeys, Fate> fates;

    /** @param fates gets the user, who is empty before the login */
    WireProxy(int brokerPort, BiFunction<String, ApiKeys, Fate> fates) throws IOException {
        this.brokerPort = brokerPort;
        this.fates = fates;
        var _ = threads.submit(this::accept);
    }

    String address() {
        return "127.0.0.1:" + listener.getLocalPort();
    }

    private Void accept() throws IOException {
        while (true) {
            Socket client = listener.accept();
            var _ = threads.submit(() -> forwardRequests(client));
        }
    }

    private Void forwardRequests(Socket client) throws IOException {
        Map<Integer, Fate> inFlight = new ConcurrentHashMap<>();
        try (client;
                Socket broker = new Socket(InetAddress.getLoopbackAddress(), brokerPort)) {
            client.setTcpNoDelay(true);
            broker.setTcpNoDelay(true);
            var _ = threads.submit(() -> forwardResponses(broker, client, inFlight));
            for (String user = ""; ; ) {
                byte[] request = read(client);
                ApiKeys type = ApiKeys.forId(ByteBuffer.wrap(request).getShort(API_KEY_AT));
                if (type == ApiKeys.SASL_AUTHENTICATE) {
                    Matcher login = LOGIN.matcher(new String(request, ISO_8859_1));
                    user = login.find() ? login.group(1) : user;
                }
                Fate fate = fates.apply(user, type);
                if (fate.losesRequest) {
                    return null;
                }
                inFlight.put(ByteBuffer.wrap(request).getInt(REQUEST_ID_AT), fate);
                broker.getOutputStream().write(request);
            }
        }
    }

    private static Void forwardResponses(Socket broker, Socket client, Map<Integer, Fate> inFlight)
            throws IOException, InterruptedException {
        try (client) {
            while (true) {
                byte[] response = read(broker);
                Fate fate = inFlight.remove(ByteBuffer.wrap(response).getInt(RESPONSE_ID_AT));
                if (fate.losesResponse) {
                    return null;
                }
                TimeUnit.NANOSECONDS.sleep(fate.delay.toNanos());
                client.getOutputStream().write(response);
            }
        }
    }

    /** Returns the next request or response, which begins with its size. */
    private static byte[] read(Socket socket) throws IOException {
        var in = new DataInputStream(socket.getInputStream());
        byte[] prefix = new byte[Integer.BYTES];
        in.readFully(prefix);
        int size = ByteBuffer.wrap(prefix).getInt();
        byte[] frame = Arrays.copyOf(prefix, Integer.BYTES + size);
        in.readFully(frame, Integer.BYTES, size);
        return frame;
    }

    /** Refuses new connections. Open ones last until either end closes them. */
    @Override
    public void close() throws IOException {
        listener.close();
        threads.shutdown();
    }

    /** What happens to one request. A loss closes the connection. */
    record Fate(boolean losesRequest, boolean losesResponse, Duration delay) {
        static final Fate DELIVERED = delayed(Duration.ZERO);
        static final Fate REQUEST_LOST = new Fate(true, false, Duration.ZERO);
        static final Fate RESPONSE_LOST = new Fate(false, true, Duration.ZERO);

        static Fate delayed(Duration delay) {
            return new Fate(false, false, delay);
        }
    }
}
