package io.streamwright.log.kafka.access;

import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509TrustManager;

/**
 * Detects the security protocol of a broker's listener. A client with the wrong protocol gets no error: it is
 * disconnected and retries until it times out.
 *
 * <p>The probe sends only unauthenticated ApiVersions requests, so it need not verify the broker's identity.
 */
record ListenerProbe(String host, int port) {
    private static final int LIMIT_MS = Math.toIntExact(Duration.ofSeconds(2).toMillis());
    private static final short API_VERSIONS = 18;
    private static final short NO_CLIENT_ID = -1;
    private static final int REQUEST_BYTES = 10;
    /**
     * The largest plausible ApiVersions response. A larger length means that the peer is not using the Kafka protocol.
     */
    private static final int MAX_RESPONSE_BYTES = 64 * 1024;

    /** Creates a probe for the security protocol of the broker at {@code address}, given as {@code host:port}. */
    static ListenerProbe of(String address) {
        int colon = address.lastIndexOf(':');
        String host = address.substring(0, colon).replaceAll("^\\[|]$", "");
        return new ListenerProbe(host, Integer.parseInt(address.substring(colon + 1)));
    }

    /**
     * Returns the listener's {@code security.protocol}; empty if it cannot be determined.
     *
     * @throws IOException if the connection fails or times out
     */
    Optional<String> protocol() throws IOException {
        try (Socket plain = connect()) {
            if (getsResponse(plain)) {
                return Optional.of(getsResponse(plain) ? "PLAINTEXT" : "SASL_PLAINTEXT");
            }
        }
        try (Socket tls = encrypted(connect())) {
            if (getsResponse(tls)) {
                return Optional.of(getsResponse(tls) ? "SSL" : "SASL_SSL");
            }
        }
        return Optional.empty();
    }

    private Socket connect() throws IOException {
        Socket socket = new Socket();
        socket.connect(new InetSocketAddress(host, port), LIMIT_MS);
        socket.setSoTimeout(LIMIT_MS);
        return socket;
    }

    private Socket encrypted(Socket socket) throws IOException {
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, new TrustManager[] {new Anybody()}, null);
            return context.getSocketFactory().createSocket(socket, host, port, true);
        } catch (GeneralSecurityException failure) {
            throw new IOException("TLS cannot be used", failure);
        }
    }

    /**
     * Sends an ApiVersions request and returns whether a response arrives. A SASL listener responds to one before
     * authentication and disconnects on the second.
     */
    private static boolean getsResponse(Socket socket) throws IOException {
        ByteBuffer request = ByteBuffer.allocate(Integer.BYTES + REQUEST_BYTES)
                .putInt(REQUEST_BYTES)
                .putShort(API_VERSIONS)
                .putShort((short) 0)
                .putInt(0)
                .putShort(NO_CLIENT_ID);
        try {
            socket.getOutputStream().write(request.array());
            DataInputStream response = new DataInputStream(socket.getInputStream());
            int length = response.readInt();
            if (length < 0 || length > MAX_RESPONSE_BYTES) {
                return false;
            }
            response.readFully(new byte[length]);
            return true;
        } catch (EOFException | SocketException | SSLException closed) {
            return false;
        }
    }

    /** Trusts any server certificate, because the probe sends no credentials or data. */
    private static final class Anybody implements X509TrustManager {
        @Override
        public void checkClientTrusted(X509Certificate[] chain, String authType) {
            throw new UnsupportedOperationException("this is no server");
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String authType) {
            // see above
        }

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return new X509Certificate[0];
        }
    }
}
