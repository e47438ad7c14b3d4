package io.streamwright.inspector;

import com.sun.net.httpserver.Headers;
import io.streamwright.StreamsConfig;
import java.io.IOException;
import java.io.InputStream;
import java.util.Base64;
import java.util.Map;
import java.util.function.UnaryOperator;

/** Serves the routed queries of other instances. Their signature replaces the checks of {@link Admission}. Thread-safe. */
final class QueryEndpoint implements AutoCloseable {
    static final String PATH = "/query";

    /**
     * Carries a small response, in Base64. The JDK's server writes a body apart from its headers and leaves Nagle's
     * algorithm on, so that a body would wait 40 ms for the client's delayed acknowledgement.
     */
    static final String RESPONSE_HEADER = "Query-Response";

    /** With the other headers, it fits the server's buffer of 8 KiB. */
    private static final int MAX_BYTES_IN_HEADER = 5 << 10;

    /** Above the runtime's limit for a key. */
    private static final int MAX_REQUEST_BYTES = 2 << 20;

    /** Together below {@link ExchangeThreads#MAX_THREADS}, so that slow reads leave room for health checks. */
    private static final int THREADS = 16;

    private static final int MAX_WAITING = 8;

    private final QuerySignatures signatures;
    private final UnaryOperator<byte[]> server;
    private final ReadThreads reads;

    QueryEndpoint(QuerySignatures signatures, UnaryOperator<byte[]> server, DaemonThreads threads) {
        this.signatures = signatures;
        this.server = server;
        this.reads = new ReadThreads(threads.named("query"), THREADS, MAX_WAITING);
    }

    Response post(Headers headers, InputStream body) throws IOException {
        String nonce = headers.getFirst(QuerySignatures.NONCE_HEADER);
        String signature = headers.getFirst(QuerySignatures.SIGNATURE_HEADER);
        if (nonce == null || signature == null) {
            throw unsigned();
        }
        byte[] request = body.readNBytes(MAX_REQUEST_BYTES + 1);
        if (request.length > MAX_REQUEST_BYTES) {
            throw new HttpError(413, "a query is longer than " + MAX_REQUEST_BYTES + " bytes");
        }
        if (!QuerySignatures.match(signatures.ofRequest(nonce, request), signature)) {
            throw unsigned();
        }
        return reads.call(() -> {
            byte[] response = server.apply(request);
            return carrying(response)
                    .with(QuerySignatures.SIGNATURE_HEADER, signatures.ofResponse(signature, response));
        });
    }

    private static HttpError unsigned() {
        return new HttpError(
                403, "a query must be signed with this application's " + StreamsConfig.QUERY_SECRET_CONFIG);
    }

    private static Response carrying(byte[] response) {
        return response.length > MAX_BYTES_IN_HEADER
                ? Response.of("application/octet-stream", response)
                : new Response(200, Map.of(RESPONSE_HEADER, Base64.getEncoder().encodeToString(response)), new byte[0]);
    }

    @Override
    public void close() {
        reads.close();
    }
}
