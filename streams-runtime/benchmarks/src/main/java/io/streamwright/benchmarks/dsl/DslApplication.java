package io.streamwright.benchmarks.dsl;

import com.google.common.primitives.Longs;
import io.streamwright.KeyValue;
import io.streamwright.StreamsBuilder;
import io.streamwright.benchmarks.data.Amounts;
import io.streamwright.benchmarks.data.Events;
import io.streamwright.benchmarks.data.Json;
import io.streamwright.benchmarks.data.Lines;
import io.streamwright.benchmarks.data.LookedUpPayloads;
import io.streamwright.benchmarks.data.Orders;
import io.streamwright.benchmarks.data.Payloads;
import io.streamwright.benchmarks.data.Payments;
import io.streamwright.benchmarks.trial.EngineSettings;
import io.streamwright.benchmarks.trial.Trial;
import io.streamwright.benchmarks.trial.TrialMain;
import io.streamwright.errors.StreamsUncaughtExceptionHandler.StreamThreadExceptionResponse;
import io.streamwright.kstream.Aggregator;
import io.streamwright.kstream.Consumed;
import io.streamwright.kstream.Grouped;
import io.streamwright.kstream.JoinWindows;
import io.streamwright.kstream.KGroupedStream;
import io.streamwright.kstream.KStream;
import io.streamwright.kstream.KTable;
import io.streamwright.kstream.Materialized;
import io.streamwright.kstream.Produced;
import io.streamwright.kstream.Repartitioned;
import io.streamwright.kstream.StreamJoined;
import io.streamwright.kstream.Suppressed;
import io.streamwright.kstream.TimeWindows;
import io.streamwright.runtime.StreamsApp;
import io.streamwright.state.KeyValueStore;
import java.time.Duration;
import java.util.Properties;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.utils.Bytes;

/** Builds and starts the topology of a trial. */
public final class DslApplication {
    private static final Serde<Long> LONG = Serdes.Long();
    private static final Serde<String> STRING = Serdes.String();
    private static final Serde<byte[]> BYTES = Serdes.ByteArray();
    private static final TimeWindows ONE_WINDOW = TimeWindows.ofSizeWithNoGrace(Duration.ofDays(100_000));

    private DslApplication() {}

    public static AutoCloseable start(Trial trial, Properties settings) {
        StreamsBuilder builder = new StreamsBuilder();
        switch (trial.input().pipeline()) {
            case PASS_THROUGH -> passThrough(builder, trial);
            case GLOBAL_TABLE -> lookUp(builder, trial);
            case WORD_COUNT -> wordCount(builder, trial);
            case SUM -> sum(builder, trial, LONG);
            case WIDE_SUM -> sum(builder, trial, STRING);
            case JOIN -> join(builder, trial);
            case JSON -> json(builder, trial);
            case Q5, Q7, Q8, Q11, Q17, Q19, UNIQUE_KEYS, LARGE_JOIN, LARGE_SESSIONS ->
                NexmarkQueries.addTo(
                        builder,
                        trial.input().pipeline(),
                        trial.inputTopic(),
                        trial.outputTopic(),
                        trial.grace(),
                        Merging.UNDECLARED);
            case CDC -> ShopRevenue.addTo(builder, trial.inputTopics(), trial.outputTopic());
            case SCATTERED, LARGE_ROWS -> sumInRows(builder, trial);
            case LEDGER -> ledger(builder, trial);
            case ROWS -> RowLookups.addTo(builder, trial);
            case COPY_AND_COUNT -> throw new IllegalArgumentException("CopyAndCount starts this pipeline");
            case SLOW_CALLS, FAST_CALLS ->
                throw new IllegalArgumentException("calls need an operator that Kafka Streams lacks");
        }
        return start(builder, trial, settings);
    }

    public static AutoCloseable start(StreamsBuilder builder, Trial trial, Properties settings) {
        StreamsApp app = trial.mode() == Trial.Mode.SUSTAINED
                ? new StreamsApp(builder.build(settings), settings, new GatedClients(trial.inputTopic()))
                : new StreamsApp(builder.build(settings), settings);
        app.setUncaughtExceptionHandler(failure -> {
            if (!trial.failsTasks()) {
                TrialMain.fail(failure);
            }
            return StreamThreadExceptionResponse.REPLACE_THREAD;
        });
        app.start();
        return app;
    }

    private static void passThrough(StreamsBuilder builder, Trial trial) {
        builder.stream(trial.inputTopic(), Consumed.with(BYTES, BYTES))
                .mapValues(Payloads::transform)
                .to(trial.outputTopic(), Produced.with(BYTES, BYTES));
    }

    private static void lookUp(StreamsBuilder builder, Trial trial) {
        builder.stream(trial.inputTopic(), Consumed.with(BYTES, BYTES))
                .join(
                        builder.globalTable(trial.secondInputTopic(), Consumed.with(LONG, LONG)),
                        (key, value) -> LookedUpPayloads.rowOf(key),
                        (value, row) -> Payloads.transform(value))
                .to(trial.outputTopic(), Produced.with(BYTES, BYTES));
    }

    private static void wordCount(StreamsBuilder builder, Trial trial) {
        builder.stream(trial.inputTopic(), Consumed.with(BYTES, STRING))
                .flatMapValues(Lines::split)
                .groupBy((key, word) -> word, Grouped.with(STRING, STRING))
                .aggregate(() -> 0L, (word, same, count) -> Amounts.add(count, 1), Materialized.with(STRING, LONG))
                .toStream()
                .to(trial.outputTopic(), Produced.with(STRING, LONG));
    }

    private static <K> void sum(StreamsBuilder builder, Trial trial, Serde<K> keys) {
        KGroupedStream<K, Long> amounts =
                grouped(builder.stream(trial.inputTopic(), Consumed.with(keys, LONG)), Grouped.with(keys, LONG), trial);
        Aggregator<K, Long, Long> add = (key, amount, sum) -> Amounts.add(sum, amount);
        KStream<K, Long> sums = repartitions(trial)
                ? amounts.windowedBy(ONE_WINDOW)
                        .aggregate(() -> 0L, add, Materialized.with(keys, LONG))
                        .toStream((window, sum) -> window.key())
                : amounts.aggregate(() -> 0L, add, Materialized.with(keys, LONG))
                        .toStream();
        sums.to(trial.outputTopic(), Produced.with(keys, LONG));
    }

    /** The key stays the same, so the output is correct with and without watermarks. */
    private static <K, V> KGroupedStream<K, V> grouped(KStream<K, V> stream, Grouped<K, V> serdes, Trial trial) {
        return repartitions(trial) ? stream.groupBy((key, value) -> key, serdes) : stream.groupByKey(serdes);
    }

    private static boolean repartitions(Trial trial) {
        return trial.settings().containsKey(EngineSettings.REPARTITION);
    }

    private static void sumInRows(StreamsBuilder builder, Trial trial) {
        builder.stream(trial.inputTopic(), Consumed.with(LONG, LONG))
                .groupByKey()
                .aggregate(() -> new byte[0], trial.input().amounts()::addToRow, Materialized.with(LONG, BYTES))
                .toStream()
                .mapValues(row -> Longs.fromByteArray(row))
                .to(trial.outputTopic(), Produced.with(LONG, LONG));
    }

    private static void join(StreamsBuilder builder, Trial trial) {
        builder.stream(trial.inputTopic(), Consumed.with(LONG, LONG))
                .join(
                        builder.stream(trial.secondInputTopic(), Consumed.with(LONG, LONG)),
                        Events::join,
                        JoinWindows.ofTimeDifferenceAndGrace(Events.WINDOW, Events.GRACE),
                        StreamJoined.with(LONG, LONG, LONG))
                .to(trial.outputTopic(), Produced.with(LONG, LONG));
    }

    private static void json(StreamsBuilder builder, Trial trial) {
        Serde<Orders.Totals> totals = Json.serde(Orders.Totals.class);
        KTable<Long, Orders.Customer> customers =
                builder.table(trial.secondInputTopic(), Consumed.with(LONG, Json.serde(Orders.Customer.class)));
        KStream<Long, Orders.Sale> sales = builder.stream(
                        trial.inputTopic(), Consumed.with(LONG, Json.serde(Orders.Order.class)))
                .join(customers, Orders.Order::soldTo);
        grouped(sales, Grouped.with(LONG, Json.serde(Orders.Sale.class)), trial)
                .windowedBy(TimeWindows.ofSizeAndGrace(Orders.WINDOW, Orders.GRACE))
                .aggregate(
                        () -> Orders.Totals.NONE,
                        (customer, sale, sum) -> sum.add(sale),
                        Materialized.with(LONG, totals))
                .toStream((window, sum) -> window.key())
                .to(trial.outputTopic(), Produced.with(LONG, totals));
    }

    /** The balances are not cached, so that every payment has a result whose latency can be measured. */
    private static void ledger(StreamsBuilder builder, Trial trial) {
        Serde<Payments.Payment> payments = Json.serde(Payments.Payment.class);
        Serde<Payments.Entry> entries = Json.serde(Payments.Entry.class);
        KGroupedStream<Long, Payments.Payment> accounts = builder.stream(
                        trial.inputTopic(), Consumed.with(LONG, payments))
                .selectKey((id, payment) -> payment.account())
                .repartition(Repartitioned.with(LONG, payments))
                .groupByKey(Grouped.with(LONG, payments));
        accounts.aggregate(
                        () -> Payments.Entry.NO_BALANCE,
                        (account, payment, balance) -> balance.add(payment),
                        Materialized.<Long, Payments.Entry, KeyValueStore<Bytes, byte[]>>with(LONG, entries)
                                .withCachingDisabled())
                .toStream()
                .to(trial.outputTopic(), Produced.with(LONG, entries));
        accounts.windowedBy(TimeWindows.ofSizeAndGrace(Payments.WINDOW, Payments.GRACE))
                .aggregate(
                        () -> 0L, (account, payment, total) -> total + payment.cents(), Materialized.with(LONG, LONG))
                .suppress(Suppressed.untilWindowCloses(Suppressed.BufferConfig.unbounded()))
                .toStream()
                .map((key, total) -> KeyValue.pair(
                        key.key(),
                        new Payments.Entry(
                                Payments.Kind.WINDOW_TOTAL, key.window().start(), total)))
                .to(trial.outputTopic(), Produced.with(LONG, entries));
    }
}
