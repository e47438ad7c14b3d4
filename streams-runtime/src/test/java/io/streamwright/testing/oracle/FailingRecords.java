package io.streamwright.testing.oracle;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.streamwright.StreamsConfig;
import io.streamwright.errors.LogAndContinueExceptionHandler;
import io.streamwright.errors.LogAndContinueProcessingExceptionHandler;
import io.streamwright.errors.LogAndContinueProductionExceptionHandler;
import io.streamwright.kstream.KStream;
import io.streamwright.kstream.KTable;
import io.streamwright.log.LogRecord;
import io.streamwright.settings.Dialect;
import io.streamwright.testing.TestRecord;
import io.streamwright.testing.oracle.Batch.Event;
import io.streamwright.testing.oracle.Batch.RowKey;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiPredicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.apache.kafka.common.header.internals.RecordHeaders;

/**
 * Makes records fail, and knows the dead letters that must come of them.
 *
 * <p>The {@linkplain Workload#isBad bad records} of the input are no part of the batch computation. They fail at a random
 * step or serde of their first task, and otherwise in its last branch. Good records fail at a <em>gate</em>, which is the last
 * branch behind an operator that starts a new unit of work, such as a repartition, timer or window.
 */
final class FailingRecords {
    static final String TOPIC = "dead-letters";
    static final String DEAD_LETTERS = "each skipped record has one dead letter, and no other has";
    static final String REPLAYED = "after a fix and a replay, totals count each record once";

    private final Choices choices;
    private final List<Runnable> lastBranches = new ArrayList<>();
    private final List<String> deadLetters = new ArrayList<>();
    private final Map<String, List<Event>> totalsAfterReplay = new LinkedHashMap<>();
    private AtomicBoolean isFixed = new AtomicBoolean();

    FailingRecords(Choices choices) {
        this.choices = choices;
    }

    boolean areOn() {
        return choices.has(Feature.FAILING_RECORDS);
    }

    /** Throws for a value that derives from a bad record, at some sites. */
    void mayRefuse(String site, Object value) {
        failIf(Workload.isBad(value) && choices.dice(site + value).oneIn(8));
    }

    private void failIf(boolean condition) {
        if (condition && !isFixed.get()) {
            throw new IllegalArgumentException("a planted failure");
        }
    }

    void behindSource(Supplier<KStream<?, Long>> source, List<Event> events) {
        addGate(source, events, "input", (key, value) -> Workload.isBad(value));
    }

    static boolean passesGates(String key, Long value) {
        return Workload.isTick(key) || value == null || value % 4 != 0;
    }

    /** Returns the events that pass. {@code failed} is what their dead letters must say. */
    Stream<Event> gate(KStream<?, Long> stream, List<Event> events, String failed) {
        addGate(() -> stream, events, failed, (key, value) -> !passesGates(key, value));
        return events.stream().filter(event -> passesGates(event.key(), event.value()));
    }

    void gate(KTable<?, Long> finals, Map<RowKey, Long> rows) {
        List<Event> events = rows.entrySet().stream()
                .map(row -> new Event(row.getKey().name(), row.getValue(), 0))
                .toList();
        addGate(finals::toStream, events, "derived", (key, value) -> !passesGates(key, value));
    }

    private void addGate(
            Supplier<KStream<?, Long>> stream, List<Event> events, String failed, BiPredicate<String, Long> fails) {
        if (areOn()) {
            events.stream()
                    .filter(event -> fails.test(event.key(), event.value()))
                    .forEach(event -> deadLetters.add(failed + " " + event.key() + "=" + event.value()));
            lastBranches.add(() -> stream.get()
                    .foreach((key, value) ->
                            failIf(fails.test(RandomTables.keyOf(key).name(), value))));
        }
    }

    void expectAfterReplay(String total, List<Event> events) {
        totalsAfterReplay.put(total, events);
    }

    /** Completes a topology that has all of its other operators. */
    void finish(Properties settings) {
        if (areOn()) {
            lastBranches.forEach(Runnable::run);
            chooseScope(choices, settings);
        }
        if (areOn() || choices.has(Feature.REGISTRY_OUTAGES)) {
            settings.put(StreamsConfig.ERRORS_DEAD_LETTER_QUEUE_TOPIC_NAME_CONFIG, TOPIC);
            settings.put(
                    StreamsConfig.DESERIALIZATION_EXCEPTION_HANDLER_CLASS_CONFIG, LogAndContinueExceptionHandler.class);
            settings.put(
                    StreamsConfig.PROCESSING_EXCEPTION_HANDLER_CLASS_CONFIG,
                    LogAndContinueProcessingExceptionHandler.class);
            settings.put(
                    StreamsConfig.PRODUCTION_EXCEPTION_HANDLER_CLASS_CONFIG,
                    LogAndContinueProductionExceptionHandler.class);
        }
    }

    /** Most users leave the scope to its default. */
    static void chooseScope(Choices choices, Properties settings) {
        if (choices.dice("skip scope").oneIn(3)) {
            settings.put(StreamsConfig.ERRORS_SKIP_SCOPE_CONFIG, StreamsConfig.ERRORS_SKIP_SCOPE_RECORD);
        }
    }

    void setFixed(boolean fixed) {
        isFixed.set(fixed);
    }

    /** Lets this version be fixed together with another. */
    void follow(FailingRecords other) {
        isFixed = other.isFixed;
    }

    /** Keys have one letter, which a window may follow. A nonce may follow a value. */
    void checkDeadLetters(List<LogRecord> written) {
        // The replacement jars may show the last input record of a derived result instead of the result.
        UnaryOperator<String> promised = letter ->
                Dialect.CURRENT.showsInputOfHeldUpdates() && letter.startsWith("derived") ? "derived" : letter;
        RandomTopology.assertSame(
                "topic " + TOPIC,
                written.stream()
                        .map(record -> new String(
                                        new RecordHeaders(record.headers())
                                                .lastHeader("__streamwright.errors.failed")
                                                .value(),
                                        UTF_8)
                                + " " + (char) Registry.withoutId(record.key())[0] + "=" + longIn(record.value()))
                        .map(promised)
                        .toList(),
                deadLetters.stream().map(promised).toList());
    }

    /** The id of a schema can precede the number. */
    private static long longIn(byte[] value) {
        return ByteBuffer.wrap(value).getLong(value.length % Long.BYTES);
    }

    void checkTotals(List<TestRecord<String, Long>> output) {
        totalsAfterReplay.forEach((total, events) -> RandomTopology.assertSame(
                total,
                List.copyOf(Batch.latest(RandomTopology.eventsOf(total, output)).entrySet()),
                List.copyOf(Batch.sum(events, event -> Stream.of(new RowKey(event.key())))
                        .entrySet())));
    }
}
