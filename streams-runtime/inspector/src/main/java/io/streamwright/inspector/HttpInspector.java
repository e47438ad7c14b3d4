package io.streamwright.inspector;

import com.google.common.util.concurrent.Futures;
import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.streamwright.StreamsConfig;
import io.streamwright.runtime.inspection.Inspector;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Serves {@link Routes} on the JDK's HTTP server. Thread-safe. */
final class HttpInspector implements Inspector {
    private static final Logger LOG = LoggerFactory.getLogger(HttpInspector.class);

    private static final Map<String, String> RESPONSE_HEADERS = Map.of(
            "Content-Security-Policy",
            "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self';"
                    + " base-uri 'none'; form-action 'none'; frame-ancestors 'none';"
                    + " require-trusted-types-for 'script'",
            "Cross-Origin-Resource-Policy",
            "same-origin",
            "X-Content-Type-Options",
            "nosniff",
            "Referrer-Policy",
            "no-referrer",
            "Cache-Control",
            "no-store");

    /** Peers open a connection for each concurrent query, and one that finds the backlog full waits for a second. */
    private static final int BACKLOG = 1024;

    private final Admission admission;
    private final Routes routes;
    private final Optional<QueryEndpoint> queries;
    private final Optional<QueryClient> peers;
    private final HttpServer server;
    private final ExchangeThreads exchanges;
    private final ScheduledExecutorService sampler;

    HttpInspector(InetSocketAddress address, Instance instance) throws IOException {
        DaemonThreads threads = new DaemonThreads(instance.config().applicationId());
        History history = new History();
        this.admission = Admission.of(address, instance.config());
        this.routes = new Routes(instance, history, threads);
        Optional<QuerySignatures> signatures = Optional.ofNullable(
                        instance.config().getPassword(StreamsConfig.QUERY_SECRET_CONFIG))
                .map(secret -> new QuerySignatures(secret, threads.applicationId()));
        this.queries = signatures.map(signing -> new QueryEndpoint(signing, instance::serveQuery, threads));
        this.peers = signatures.map(QueryClient::new);
        this.server = HttpServer.create(address, BACKLOG);
        this.exchanges = new ExchangeThreads(threads.named("http"));
        this.sampler = Executors.newSingleThreadScheduledExecutor(threads.named("history"));

        server.setExecutor(exchanges);
        server.createContext("/", this::handle);
        // The server's own thread is a daemon only if a daemon starts it.
        Futures.getUnchecked(sampler.submit(server::start));
        var _ = sampler.scheduleWithFixedDelay(
                () -> sample(instance, history), 0, History.INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
    }

    private static void sample(Instance instance, History history) {
        try {
            history.add(instance.status());
        } catch (RuntimeException failure) {
            LOG.warn("the inspector's plots miss a sample", failure);
        }
    }

    private void handle(HttpExchange exchange) throws IOException {
        try (exchange) {
            Response response = respond(exchange);
            Headers headers = exchange.getResponseHeaders();
            RESPONSE_HEADERS.forEach(headers::set);
            response.headers().forEach(headers::set);
            boolean hasBody =
                    response.body().length > 0 && !exchange.getRequestMethod().equals("HEAD");
            exchange.sendResponseHeaders(response.status(), hasBody ? response.body().length : -1);
            if (hasBody) {
                exchange.getResponseBody().write(response.body());
                // Newer JDKs buffer the response. Closing the exchange first reads the body of a refused request, and
                // discards that buffer if the body ends early.
                exchange.getResponseBody().flush();
            }
        }
    }

    private Response respond(HttpExchange exchange) throws IOException {
        try {
            if (queries.isPresent()
                    && exchange.getRequestMethod().equals("POST")
                    && QueryEndpoint.PATH.equals(exchange.getRequestURI().getPath())) {
                return queries.get().post(exchange.getRequestHeaders(), exchange.getRequestBody());
            }
            admission.check(exchange.getRequestMethod(), exchange.getRequestURI(), exchange.getRequestHeaders());
            return routes.get(exchange.getRequestURI());
        } catch (HttpError error) {
            return error.response();
        } catch (RuntimeException failure) {
            LOG.warn(
                    "the inspector failed to serve {}", exchange.getRequestURI().getRawPath(), failure);
            return Response.error(500, failure.getClass().getName() + "; the application's log has the details");
        }
    }

    @Override
    public InetSocketAddress address() {
        return server.getAddress();
    }

    @Override
    public CompletableFuture<byte[]> sendQuery(String host, byte[] request) {
        return peers.orElseThrow().send(host, request);
    }

    @Override
    public void close() {
        server.stop(0);
        exchanges.close();
        sampler.shutdown();
        routes.close();
        queries.ifPresent(QueryEndpoint::close);
        peers.ifPresent(QueryClient::close);
    }
}
