package io.streamwright.benchmarks.trial;

import io.streamwright.StreamsConfig;
import io.streamwright.benchmarks.data.Probe;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Proxy;
import java.net.URI;
import java.time.Duration;
import java.util.List;

/**
 * Throughput in records per second with pages of the inspector open, and with none. The two alternate in
 * short slices of one run, because separate runs differ by more than the page costs.
 *
 * @param steps all steps up to the end of the measurement; the committed output must account for them
 */
public record PageCost(long steps, double open, double closed) {
    /** The number of open pages whose requests are made. */
    public static final int PAGES = 5;

    /** A page refreshes every two seconds, and an open slice has one refresh. */
    private static final Duration SLICE = Duration.ofSeconds(2).dividedBy(PAGES);

    /** Cancels a steady drift. */
    private static final List<Boolean> ORDER = List.of(true, false, false, true);

    @SuppressWarnings("try") // the engine runs on its own threads
    static PageCost measure(Trial trial) throws Exception {
        URI api = URI.create("http://" + trial.settings().get(StreamsConfig.INSPECT_LISTEN_CONFIG) + "/api/");
        long total = trial.input().dataset().steps();
        Slices open = new Slices();
        Slices closed = new Slices();
        try (AutoCloseable engine = trial.engine().start(trial)) {
            while (Probe.steps() < total / 5) {
                new Slices().add(api, true);
            }
            long endNanos = System.nanoTime() + trial.warmUp().multipliedBy(3).toNanos();
            while (Probe.steps() < total * 9 / 10 && System.nanoTime() < endNanos) {
                for (boolean refreshes : ORDER) {
                    (refreshes ? open : closed).add(api, refreshes);
                }
            }
            return new PageCost(Probe.steps(), open.rate(), closed.rate());
        }
    }

    private static final class Slices {
        private long steps;
        private long nanos;

        void add(URI api, boolean refreshes) throws IOException, InterruptedException {
            long startSteps = Probe.steps();
            long startNanos = System.nanoTime();
            if (refreshes) {
                refresh(api);
            }
            Thread.sleep(
                    Math.max(0, SLICE.minusNanos(System.nanoTime() - startNanos).toMillis()));
            steps += Probe.steps() - startSteps;
            nanos += System.nanoTime() - startNanos;
        }

        /** Makes the requests of the page's overview. */
        private static void refresh(URI api) throws IOException {
            for (String path :
                    List.of("status", "operators", "history?after=" + (System.currentTimeMillis() - 2_000))) {
                try (InputStream body =
                        api.resolve(path).toURL().openConnection(Proxy.NO_PROXY).getInputStream()) {
                    body.transferTo(OutputStream.nullOutputStream());
                }
            }
        }

        double rate() {
            return steps * 1e9 / nanos;
        }
    }
}
