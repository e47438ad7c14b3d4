package io.streamwright.benchmarks;

import io.streamwright.benchmarks.data.Input;
import io.streamwright.benchmarks.data.Pipeline;
import io.streamwright.benchmarks.trial.Engine;
import io.streamwright.benchmarks.trial.EngineSettings;
import io.streamwright.benchmarks.trial.SlowSends;
import io.streamwright.benchmarks.trial.ThreadUse;
import io.streamwright.benchmarks.trial.Trial;
import io.streamwright.examples.Console;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Runs backlogs with several numbers of stream threads, and shows what would keep an engine from using as many cores. */
record ThreadsRun(Testbed testbed, Suite suite, Console console, int scalePercent) {
    /** As on a machine that has the cores for sixteen threads. */
    static final String HEAP = "-Xmx4g";

    private static final String COMPRESSION = "compression.type";
    private static final int PARTITIONS = 64;
    private static final int MILLION = 1_000_000;

    void run(List<Program> programs, List<Integer> threadCounts, List<Engine> engines)
            throws IOException, InterruptedException {
        for (Program program : programs) {
            for (String compression : compressionsOf(program)) {
                for (int threads : threadCounts) {
                    Input input = program.input(threads).scaled(scalePercent);
                    Map<String, String> settings = new HashMap<>(program.settings());
                    settings.put(EngineSettings.THREADS, Integer.toString(threads));
                    settings.put(COMPRESSION, compression);
                    settings.put(EngineSettings.THREAD_USE, "true");
                    print(
                            String.format(
                                    Locale.ROOT,
                                    "threads: %s, %,d records, compression %s, threads %d",
                                    program,
                                    input.records(),
                                    compression,
                                    threads),
                            suite.repeat(engines, Trial.Mode.BACKLOG, engine -> input, settings, this::measure));
                }
            }
        }
        int cores = Runtime.getRuntime().availableProcessors();
        if (cores < Collections.max(threadCounts)) {
            console.printLine(
                    "%nThis machine has %d cores. For more threads than that, the speed-up is only a bound: the CPU time of all threads, divided by that of"
                            + " the busiest or by the time in which one lock had waiters. Such waits are inflated whenever a lock's holder has no core.",
                    cores);
        }
    }

    private List<String> compressionsOf(Program program) {
        String given = testbed.overrides().get(COMPRESSION);
        return given == null ? program.compressions() : List.of(given);
    }

    private ThreadsCost measure(Trial trial) throws IOException, InterruptedException {
        List<Double> rocksDbSeconds = new ArrayList<>();
        BacklogCost backlog = BacklogRun.measure(testbed, trial, (process, durationMs) -> {
            Thread.sleep(durationMs);
            rocksDbSeconds.add(JvmThreads.ROCKSDB.busiestCpuSeconds(process.pid()));
        });
        return new ThreadsCost(backlog, ThreadUse.of(trial), Collections.max(rocksDbSeconds));
    }

    private void print(String title, Results<ThreadsCost> results) {
        new Table<>(title, results)
                .median("records/s", "%,.0f", run -> run.backlog().recordsPerSecond())
                .ratio("vs ks", Engine::isKafkaStreams, run -> run.backlog().recordsPerSecond())
                .median("CPU s", "%.1f", ThreadsCost::workSeconds)
                .median("busiest thread", "%.1f %%", run -> 100 * run.busiestThreadShare())
                .median("busiest lane", "%.1f %%", run -> 100 * run.busiestLaneShare())
                .median("lock waits s", "%.1f", run -> run.use().lockWaitSeconds())
                .median("one lock s", "%.1f", run -> run.busiestLock().getValue())
                .median("speed-up bound", "%.1fx", ThreadsCost::speedUpBound)
                .print(console);
        results.runs()
                .forEach((engine, costs) -> costs.forEach(cost -> console.printLine(
                        "%n%s: the busiest thread is %s, and the most contended lock %s",
                        engine,
                        cost.busiestThread().getKey(),
                        cost.busiestLock().getKey())));
    }

    /** What the threads run. */
    enum Program {
        PASS_THROUGH,
        /** Its one key puts the whole aggregation on one thread. */
        Q7,
        Q8,
        GLOBAL_TABLE,
        /** A sum with ten times as much state as its budget. */
        BEYOND_MEMORY,
        /** Pass-through with {@link SlowSends}. */
        SLOW_SENDS;

        Input input(int threads) {
            return switch (this) {
                case PASS_THROUGH -> new Input(Pipeline.PASS_THROUGH, 12 * MILLION, PARTITIONS, 0);
                case Q7 -> new Input(Pipeline.Q7, 8 * MILLION, PARTITIONS, 0);
                case Q8 -> new Input(Pipeline.Q8, 4 * MILLION, PARTITIONS, 0);
                case GLOBAL_TABLE -> new Input(Pipeline.GLOBAL_TABLE, 8 * MILLION, PARTITIONS, 0);
                case BEYOND_MEMORY -> new Input(Pipeline.WIDE_SUM, 3 * MILLION, PARTITIONS, MILLION);
                case SLOW_SENDS -> new Input(Pipeline.PASS_THROUGH, 100_000 * threads, PARTITIONS, 0);
            };
        }

        Map<String, String> settings() {
            return switch (this) {
                case BEYOND_MEMORY -> Map.of(EngineSettings.STATE_BUDGET, Long.toString(Suite.SMALL_BUDGET_BYTES));
                case SLOW_SENDS -> Map.of("producer.interceptor.classes", SlowSends.class.getName());
                case PASS_THROUGH, Q7, Q8, GLOBAL_TABLE -> Map.of();
            };
        }

        List<String> compressions() {
            return switch (this) {
                case PASS_THROUGH, Q7, Q8 -> List.of("none", "zstd");
                case GLOBAL_TABLE, BEYOND_MEMORY, SLOW_SENDS -> List.of("none");
            };
        }

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }
}
