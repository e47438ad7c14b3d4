package io.streamwright.benchmarks;

import io.streamwright.benchmarks.data.Input;
import io.streamwright.benchmarks.data.Nexmark;
import io.streamwright.benchmarks.data.Pipeline;
import io.streamwright.benchmarks.trial.Engine;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/** The parts of the suite, in the order in which they run. */
enum Workload {
    /** The queries of Nexmark; see {@link Pipeline}. */
    Q5,
    Q7,
    Q8,
    Q11,
    Q17,
    Q19,
    UNIQUE_KEYS,
    /** Backlogs whose state is ten times its budget; see {@link Pipeline}. */
    LARGE_JOIN,
    LARGE_SESSIONS,
    /**
     * A backlog of change data capture, with 2 million JSON records of a {@link io.streamwright.benchmarks.data.Shop}: 500,000 orders are joined by
     * foreign key with 50,000 products (inner) and 50,000 customers (left), and summed by region and category. The last sums must equal a query of
     * the final tables. The number of intermediate results depends on an engine's caches, and on the order in which it reads the topics.
     */
    CDC,
    /** A backlog for 125,000 rows of 2 kB. */
    LARGE_ROWS,
    /** Updates of random rows in a state of a given size, and a restart after SIGKILL; see {@link ScatteredRun}. Runs only if it is named. */
    SCATTERED,
    PASS_THROUGH,
    WORD_COUNT,
    SUM,
    JOIN,
    /** JSON orders joined with a table of 10,000 customers, and aggregated in tumbling windows of a minute. */
    JSON,
    /** One partition, with calls of 200 ms and 500 in flight. */
    CALLS_200,
    /** One partition, with calls of 5 ms and 64 in flight. */
    CALLS_5,
    /** The same two, with an idempotency key. */
    KEYED_CALLS_200,
    KEYED_CALLS_5,
    /** The latency of a sum behind a call of 5 ms, without and with an idempotency key. */
    CALL_LATENCY,
    /** The sum with ten times as much state as its budget. The page cache still applies. */
    BEYOND_MEMORY,
    /** The sum with more partitions. */
    PARTITIONS_64,
    /** The sum with more input. */
    TENFOLD_INPUT,
    /** The {@link io.streamwright.benchmarks.trial.Latency} of the sum at 5,000 records/s, or 20,000 on the embedded log. */
    LATENCY,
    /** The same on 64 partitions. */
    LATENCY_64,
    /** A ledger on two threads, whose payments are repartitioned to 10,000 accounts for balances and window totals; see {@link LedgerRun}. */
    PARTITIONS,
    RECOVERY,
    /**
     * A start with an empty disk, on three brokers; see {@link RestoreRun}. There are 10 million rows of 100 bytes in 32 partitions, and one in a
     * hundred changes after the snapshots.
     */
    RESTORE,
    /** The cost of that feature, which alternates on and off in one JVM to cancel drift. */
    WATERMARKS,
    /** The same for the inspector. */
    INSPECTOR,
    /** A copy and a count while a task fails or records are skipped; see {@link FailureRun}. Also called {@code skips}. */
    FAILURES,
    /** Backlogs on 64 partitions with 1, 4 and 16 threads; see {@link ThreadsRun}. */
    THREADS,
    /** Each feature at two sizes; see {@link WideRun}. Runs only if it is named. */
    WIDE,
    /** Inserts into PostgreSQL through the JDBC sink, beside a plain JDBC loop. */
    DATABASE;

    static final List<Workload> QUICK = List.of(PASS_THROUGH, WORD_COUNT, SUM, JOIN);
    static final List<Workload> NEXMARK = List.of(Q5, Q7, Q8, Q11, Q17, Q19);

    static final List<Workload> LARGE_STATE = List.of(LARGE_JOIN, LARGE_SESSIONS);
    static final List<Workload> BACKLOG = List.of(Q7, Q8, Q17, Q19, LARGE_JOIN, LARGE_SESSIONS);

    static final List<Workload> POD = List.of(Q8, LARGE_ROWS, SUM, JOIN);

    private static final int MILLION = 1_000_000;

    /** Returns the input. The embedded log gets more records where it would otherwise finish during warm-up. */
    Input input(Engine engine) {
        boolean embedded = engine.isEmbedded();
        return switch (this) {
            case PASS_THROUGH -> new Input(Pipeline.PASS_THROUGH, (embedded ? 20 : 12) * MILLION, 4, 0);
            case WORD_COUNT -> new Input(Pipeline.WORD_COUNT, embedded ? 800_000 : 250_000, 4, 0);
            case SUM, TENFOLD_INPUT, LATENCY, CALL_LATENCY, RECOVERY ->
                new Input(Pipeline.SUM, (embedded ? 16 : 10) * MILLION, 4, MILLION);
            case PARTITIONS_64, LATENCY_64, INSPECTOR ->
                new Input(Pipeline.SUM, (embedded ? 16 : 10) * MILLION, 64, MILLION);
            case RESTORE -> new Input(Pipeline.ROWS, 10 * MILLION, 32, 0);
            case JOIN -> new Input(Pipeline.JOIN, (embedded ? 12 : 8) * MILLION, 4, 0);
            case JSON -> new Input(Pipeline.JSON, 4 * MILLION, 4, 0);
            case CALLS_200, KEYED_CALLS_200 -> new Input(Pipeline.SLOW_CALLS, 80_000, 1, 0);
            case CALLS_5, KEYED_CALLS_5 -> new Input(Pipeline.FAST_CALLS, 400_000, 1, 0);
            case DATABASE -> new Input(Pipeline.PASS_THROUGH, MILLION, 4, 0);
            case Q5, Q7, Q11, Q17, Q19, UNIQUE_KEYS ->
                new Input(Pipeline.valueOf(name()), (embedded ? 20 : 90) * MILLION, Nexmark.PARTITIONS, 0);
            case Q8 -> new Input(Pipeline.Q8, (embedded ? 10 : 30) * MILLION, Nexmark.PARTITIONS, 0);
            case LARGE_JOIN, LARGE_SESSIONS, CDC, LARGE_ROWS -> backlog();
            case WATERMARKS -> new Input(Pipeline.JSON, MILLION / 2, 4, 0);
            case BEYOND_MEMORY -> new Input(Pipeline.WIDE_SUM, 4 * MILLION, 4, MILLION);
            case PARTITIONS, SCATTERED, FAILURES, THREADS, WIDE ->
                throw new IllegalStateException("the input of " + this + " depends on the options");
        };
    }

    /** Returns the backlog for a query of Nexmark, or for a workload that is always one. A query must dwarf the work of the JIT compilers. */
    Input backlog() {
        if (this == LARGE_ROWS) {
            return inPod(4);
        }
        int millions = switch (this) {
            case Q7 -> 70;
            case Q17 -> 60;
            case Q19 -> 40;
            case Q8 -> 20; // 2.5 GB of rows
            case CDC -> 2;
            default -> 5;
        };
        return new Input(Pipeline.valueOf(name()), millions * MILLION, Nexmark.PARTITIONS, 0);
    }

    /** Returns a backlog whose state exceeds the memory that a small pod has for it. */
    Input inPod(int partitions) {
        return switch (this) {
            case LARGE_ROWS -> new Input(Pipeline.LARGE_ROWS, 300_000, partitions, 125_000);
            case SUM -> new Input(Pipeline.SUM, 3 * MILLION, partitions, MILLION);
            case JOIN, Q8 -> new Input(Pipeline.valueOf(name()), 3 * MILLION, partitions, 0);
            default -> throw new IllegalStateException(this + " does not run in a pod");
        };
    }

    /** Returns the engines that run unless the command line names others. */
    Set<Engine> defaultEngines() {
        Set<Engine> engines = EnumSet.of(Engine.STREAMWRIGHT_KAFKA, Engine.STREAMWRIGHT_EMBEDDED);
        engines.addAll(
                switch (this) {
                    case PASS_THROUGH ->
                        Set.of(Engine.KS_DEFAULT, Engine.KS_TUNED, Engine.PLAIN_CLIENTS, Engine.FLINK_HEAP);
                    case WORD_COUNT -> Set.of(Engine.KS_DEFAULT, Engine.KS_TUNED, Engine.FLINK_HEAP);
                    case SUM -> EnumSet.allOf(Engine.class);
                    case JOIN -> Set.of(Engine.KS_DEFAULT, Engine.KS_TUNED, Engine.FLINK_HEAP, Engine.FLINK_ROCKSDB);
                    case JSON -> Set.of(Engine.KS_TUNED, Engine.FLINK_HEAP);
                    case Q7, Q8, Q17 -> Set.of(Engine.KS_TUNED, Engine.PLAIN_CLIENTS);
                    case Q5, Q11, Q19, LARGE_JOIN, LARGE_SESSIONS, CDC, LARGE_ROWS -> Set.of(Engine.KS_TUNED);
                    case SCATTERED -> Set.of(Engine.KS_SAME_MEMORY);
                    case UNIQUE_KEYS -> Set.of(Engine.STREAMWRIGHT_COMBINING);
                    case CALLS_200, CALLS_5 -> Set.of(Engine.FLINK_HEAP);
                    case BEYOND_MEMORY -> Set.of(Engine.KS_SAME_MEMORY, Engine.FLINK_ROCKSDB);
                    case PARTITIONS_64, LATENCY, LATENCY_64, THREADS -> Set.of(Engine.KS_TUNED);
                    case PARTITIONS, RESTORE, WIDE -> Set.of(Engine.KS_DEFAULT);
                    case TENFOLD_INPUT, WATERMARKS, INSPECTOR, DATABASE, KEYED_CALLS_200, KEYED_CALLS_5, CALL_LATENCY ->
                        Set.<Engine>of();
                    case FAILURES -> Set.of(Engine.KS_TUNED, Engine.KS_TRANSACTIONAL);
                    case RECOVERY -> Set.of(Engine.KS_DEFAULT, Engine.KS_TRANSACTIONAL);
                });
        if (NEXMARK.contains(this)
                || EnumSet.of(UNIQUE_KEYS, TENFOLD_INPUT, LATENCY_64, PARTITIONS, WATERMARKS, FAILURES, THREADS, WIDE)
                        .contains(this)) {
            engines.remove(Engine.STREAMWRIGHT_EMBEDDED);
        }
        return engines;
    }

    boolean supports(Engine engine) {
        if (engine == Engine.STREAMWRIGHT_COMBINING) {
            return EnumSet.of(Q5, Q7, Q8, Q11, Q17, Q19, UNIQUE_KEYS).contains(this);
        }
        if (engine == Engine.STREAMWRIGHT_2_THREADS) {
            return NEXMARK.contains(this) || QUICK.contains(this) || this == JSON;
        }
        return switch (this) {
            case PASS_THROUGH -> true;
            case WIDE -> engine == Engine.STREAMWRIGHT_KAFKA || engine == Engine.KS_DEFAULT;
            case WORD_COUNT, SUM, JOIN, JSON, BEYOND_MEMORY, PARTITIONS_64, TENFOLD_INPUT, Q5, Q7, Q8, Q11, Q17, Q19 ->
                engine != Engine.PLAIN_CLIENTS;
            case CALLS_200, CALLS_5 -> engine != Engine.PLAIN_CLIENTS && !engine.isKafkaStreams();
            case LATENCY, LATENCY_64, UNIQUE_KEYS, FAILURES -> engine != Engine.PLAIN_CLIENTS && !engine.isFlink();
            case WATERMARKS, INSPECTOR, DATABASE, KEYED_CALLS_200, KEYED_CALLS_5, CALL_LATENCY ->
                engine == Engine.STREAMWRIGHT_KAFKA || engine.isEmbedded();
            case PARTITIONS, RECOVERY, RESTORE, LARGE_JOIN, LARGE_SESSIONS, CDC, LARGE_ROWS, SCATTERED, THREADS ->
                engine.isKafkaStreams() || engine == Engine.STREAMWRIGHT_KAFKA;
        };
    }

    boolean supportsBacklog(Engine engine) {
        return engine == Engine.PLAIN_CLIENTS
                ? this == Q7 || this == Q8 || this == Q17
                : supports(engine) && BacklogRun.supports(engine);
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
