package io.streamwright.inspector;

import io.streamwright.StreamsConfig;
import io.streamwright.errors.StreamsException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Base64;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;

/**
 * Sends routed queries to the {@link QueryEndpoint}s of other instances, without proxies or redirects.
 *
 * <p>Thread-safe.
 */
final class QueryClient implements AutoCloseable {
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(2);

    /** Ends the wait on a dead connection, so that the query is retried on another. */
    private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(10);

    /** Above the runtime's limit for a result. */
    private static final long MAX_RESPONSE_BYTES = 17 << 20;

    private final QuerySignatures signatures;
    private final HttpClient http = HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .proxy(HttpClient.Builder.NO_PROXY)
            .connectTimeout(CONNECT_TIMEOUT)
            .build();

    QueryClient(QuerySignatures signatures) {
        this.signatures = signatures;
    }

    /** Cancelling the result, or a future derived from it, ends the exchange. */
    CompletableFuture<byte[]> send(String host, byte[] request) {
        String nonce = UUID.randomUUID().toString();
        String signature = signatures.ofRequest(nonce, request);
        HttpRequest post = HttpRequest.newBuilder(URI.create("http://" + host + QueryEndpoint.PATH))
                .header(QuerySignatures.NONCE_HEADER, nonce)
                .header(QuerySignatures.SIGNATURE_HEADER, signature)
                .timeout(RESPONSE_TIMEOUT)
                .POST(HttpRequest.BodyPublishers.ofByteArray(request))
                .build();
        return http.sendAsync(post, QueryClient::boundedBody).thenApply(response -> verified(signature, response));
    }

    private static HttpResponse.BodySubscriber<byte[]> boundedBody(HttpResponse.ResponseInfo response) {
        long length = response.headers().firstValueAsLong("Content-Length").orElse(-1);
        return length >= 0 && length <= MAX_RESPONSE_BYTES
                ? HttpResponse.BodySubscribers.ofByteArray()
                : HttpResponse.BodySubscribers.replacing(new byte[0]);
    }

    private byte[] verified(String requestSignature, HttpResponse<byte[]> response) {
        if (response.statusCode() == 503) {
            throw new StreamsException("it has too many queries waiting");
        }
        byte[] message = response.headers()
                .firstValue(QueryEndpoint.RESPONSE_HEADER)
                .map(Base64.getDecoder()::decode)
                .orElse(response.body());
        String signature =
                response.headers().firstValue(QuerySignatures.SIGNATURE_HEADER).orElse("");
        if (!QuerySignatures.match(signatures.ofResponse(requestSignature, message), signature)) {
            throw new StreamsException("it responded with status " + response.statusCode()
                    + " and no valid signature: give all instances the same " + StreamsConfig.QUERY_SECRET_CONFIG
                    + ", and check its " + StreamsConfig.QUERY_ADVERTISED_ADDRESS_CONFIG);
        }
        return message;
    }

    /** Fails the queries that are under way, and ends the client's connections and threads. */
    @Override
    public void close() {
        http.shutdownNow();
    }
}
