package io.streamwright.inspector;

import static io.streamwright.StreamsConfig.INSPECT_SHOW_DATA_CONFIG;

import com.google.common.base.Suppliers;
import io.streamwright.runtime.InstanceStatus;
import io.streamwright.runtime.inspection.Inspector;
import java.net.InetAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.Supplier;

/**
 * Maps a path to its response. Thread-safe.
 *
 * <p>In the JSON, times are in epoch milliseconds, and unknown values are null. A failed request returns an object with
 * the field {@code error}.
 */
final class Routes implements AutoCloseable {
    private static final String LIVE = "/health/live";
    private static final String READY = "/health/ready";

    /** The paths that need no token. */
    static final Set<String> HEALTH_CHECKS = Set.of(LIVE, READY);

    private final Inspector.Instance instance;
    private final History history;
    private final Supplier<TopologyView> topology;
    private final Supplier<String> name = Suppliers.memoize(Routes::nameOfProcess);
    private final ReadThreads views;

    /** Separate from {@link #views}, so that tails that wait for a broker do not hold up metrics. */
    private final ReadThreads data;

    Routes(Inspector.Instance instance, History history, DaemonThreads threads) {
        this.instance = instance;
        this.history = history;
        this.topology = Suppliers.memoize(() -> TopologyView.of(instance.topology(), instance.config()));
        this.views = new ReadThreads(threads.named("view"));
        this.data = new ReadThreads(threads.named("data"));
    }

    Response get(URI target) {
        Parameters parameters = new Parameters(target);
        String path = Objects.requireNonNullElse(target.getPath(), "");
        return switch (path) {
            case LIVE -> health(instance.status().liveness());
            case READY -> health(instance.status().readiness());
            case "/metrics" -> views.call(() -> PrometheusFormat.of(MetricSample.all(instance.metrics())));
            case "/api/metrics" -> views.call(() -> Response.json(MetricSample.all(instance.metrics())));
            case "/api/status" -> Response.json(StatusView.of(instance));
            case "/api/instance" -> Response.json(name.get());
            case "/api/history" ->
                Response.json(history.after(
                        parameters.number("after", 0, Long.MAX_VALUE).orElse(0L)));
            case "/api/operators" -> views.call(() -> Response.json(OperatorCounts.of(instance.metrics())));
            case "/api/peers" -> Response.json(instance.peers());
            case "/api/task-count" -> Response.json(instance.applicationTasks());
            case "/api/settings" -> Response.json(instance.settings());
            case "/api/topology" -> views.call(() -> Response.json(topology.get()));
            case "/api/topology.mmd" -> Response.text(instance.topology().toMermaid());
            case "/api/topology.dot" -> Response.text(instance.topology().toDot());
            case "/api/data" -> userData(() -> DataCatalog.of(instance));
            case "/api/tail" -> userData(() -> TopicTail.read(instance, parameters));
            case "/api/lookup" -> userData(() -> StoreLookUp.read(instance, parameters));
            default -> Assets.get(path);
        };
    }

    private static String nameOfProcess() {
        String process = "pid " + ProcessHandle.current().pid();
        try {
            return InetAddress.getLocalHost().getHostName() + ", " + process;
        } catch (UnknownHostException unresolved) {
            return process;
        }
    }

    private static Response health(InstanceStatus.Health health) {
        return Response.json(health.ok() ? 200 : 503, health);
    }

    private Response userData(Callable<Object> read) {
        if (!instance.config().getBoolean(INSPECT_SHOW_DATA_CONFIG)) {
            throw new HttpError(
                    403,
                    "topic tails and store look-ups are off, because they show your data; set "
                            + INSPECT_SHOW_DATA_CONFIG + "=true to turn them on");
        }
        return data.call(() -> Response.json(read.call()));
    }

    @Override
    public void close() {
        views.close();
        data.close();
    }
}
