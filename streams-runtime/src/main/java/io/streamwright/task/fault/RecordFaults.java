package io.streamwright.task.fault;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.Verify;
import com.google.common.collect.Lists;
import io.streamwright.errors.DeserializationExceptionHandler;
import io.streamwright.errors.ErrorCategory;
import io.streamwright.errors.ProcessingExceptionHandler;
import io.streamwright.errors.ProcessorStateException;
import io.streamwright.errors.ProductionExceptionHandler;
import io.streamwright.errors.ProductionExceptionHandler.SerializationExceptionOrigin;
import io.streamwright.errors.StreamsException;
import io.streamwright.errors.UnusableSerdeException;
import io.streamwright.loop.Causes;
import io.streamwright.loop.Clock;
import io.streamwright.loop.Interrupts;
import io.streamwright.metrics.DropSite;
import io.streamwright.processor.api.Record;
import io.streamwright.settings.Dialect;
import io.streamwright.sink.RecordRejectedBySinkException;
import io.streamwright.task.fault.FaultListener.Fate;
import io.streamwright.task.fault.Suspects.Control;
import io.streamwright.task.output.NoOutput;
import io.streamwright.task.output.Output;
import io.streamwright.task.output.OutputRecord;
import io.streamwright.task.rollback.TransactionalState;
import io.streamwright.topology.NetworkFailures;
import io.streamwright.transaction.LogCallFailedException;
import io.streamwright.transaction.RewindException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.InvalidTimestampException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Passes a task's record errors to the exception handlers and applies their responses (KIP-161, KIP-1033, KIP-1034).
 *
 * <p>Either the record is dropped and its dead letters join the task's transaction, or the task fails. A failure
 * persists until the task is rolled back, even if a processor catches the exception: see {@link #check} and {@link #release}.
 * These errors
 * bypass the handlers:
 *
 * <ul>
 *   <li>Failures of the log, which the transaction handles.
 *   <li>Failures of the network, until {@link Suspects} finds their record at fault.
 *   <li>Store failures, since continuing would use wrong data.
 *   <li>A {@code ClassCastException} in a sink or a direct child of a source, since a wrong serde would cause it for
 *       every record.
 *   <li>An {@link UnusableSerdeException}, for the same reason.
 * </ul>
 *
 * <p>Confined to the task's thread.
 */
public final class RecordFaults implements TransactionalState {
    /** One in this many drops of each kind is logged, starting with the first. */
    static final int DROPS_PER_LINE = 1_000;

    /** Maximum retries of a rejected record whose handler keeps returning {@code RETRY}. */
    static final int MAX_RETRIES = 5;

    /** Header of dead letters written after an abort: the number of failures since the last commit, starting at 1. */
    static final String ATTEMPT_HEADER = "__streamwright.errors.attempt";

    /** How many skips of one input record wait for its end, which tells whether it has left effects. */
    static final int MAX_WAITING_SKIPS = 1_000;

    private static final Logger LOG = LoggerFactory.getLogger(RecordFaults.class);

    private final RecordHandlers handlers;
    private final Output output;

    private final DeadLetterOutput deadLetterOutput;
    private final Map<DropSite, Long> dropsBySite = new HashMap<>();
    private final SkipDecisions decisions = new SkipDecisions();
    private FaultCounts counts = FaultCounts.NONE;
    private int failuresInARow;
    private @Nullable RecordFault fatal;

    /** Null for a store that loads, whose {@link FeedHandlers} hold failures back. */
    private @Nullable Suspects suspects;

    private BooleanSupplier lacksOffsets = () -> false;

    /** The exception that is ending the transaction or a skipped record's work, although a processor may catch it. */
    private @Nullable RuntimeException unwinding;

    /** The decisions on the running units of work, outermost first. */
    private final List<Skip> skips = new ArrayList<>();

    /** The released faults whose dead letters join the transaction if the task goes on. */
    private final List<RecordFault> caught = new ArrayList<>(0);

    /** The failures that were skipped since the outermost call of {@link #skipsIn} began. */
    private final List<FaultContext> watched = new ArrayList<>(0);

    private int watchers;
    private boolean isContaining;
    private int runningUnits;
    private SkipScope scope = SkipScope.STEP;

    /** For each running unit, outermost first: whether a skip may end it. */
    private final BitSet wholeUnits = new BitSet();

    /**
     * Creates an instance for one task.
     *
     * @param output receives dead letters, and the output records that are retried
     */
    public RecordFaults(RecordHandlers handlers, Output output, Clock clock) {
        this(handlers, output, new DeadLetterOutput(output, clock));
    }

    public RecordFaults(RecordHandlers handlers, Output output, DeadLetterOutput deadLetterOutput) {
        this.deadLetterOutput = deadLetterOutput;

        this.handlers = handlers;
        this.output = output;
    }

    /**
     * Keeps faults from the handlers while the task works on records that were handed over. It rewinds instead, and meets the
     * record again in the topic, where it has an offset.
     */
    public void postponeWhile(BooleanSupplier hasHandedRecords) {
        lacksOffsets = hasHandedRecords;
    }

    /** Makes failures of the network retriable. */
    public void awaitOutagesWith(Suspects ofTask) {
        suspects = ofTask;
    }

    /** Returns whether the task passes over failures in search of a control, and so must not commit. */
    public boolean isInTrial() {
        return suspects != null && suspects.isInTrial();
    }

    /** Ends the transaction if it is a trial. */
    public void endTrial() {
        LogCallFailedException end = suspects == null ? null : suspects.endOfTrial();
        if (end != null) {
            throw unwind(end);
        }
    }

    /** Returns whether the task works on records that have no offsets, and so can blame none. */
    public boolean isPostponing() {
        return lacksOffsets.getAsBoolean();
    }

    /** Sets which responses {@code RESUME} end the running unit of work, and not only the failing step. */
    public void skipIn(SkipScope ofTask) {
        scope = ofTask;
    }

    public SkipScope scope() {
        return scope;
    }

    public void assessSkipsWith(SkipImpact impact) {
        deadLetterOutput.assessWith(impact);
    }

    /** Returns false if the handlers are known to skip nothing. */
    public boolean maySkip() {
        return handlers.maySkip();
    }

    /** Returns whether any skip may undo its record. */
    public boolean skipsWholeRecords() {
        return scope != SkipScope.STEP;
    }

    /** Starts a unit of work, and returns the argument for {@link #takeSkips}. Its dead letters wait for its end. */
    public int unitStarted(boolean isSkippedWhole) {
        wholeUnits.set(runningUnits++, isSkippedWhole);
        return skips.size();
    }

    /** Runs work, and returns the failures in it that handlers have skipped. */
    public List<FaultContext> skipsIn(Runnable work) {
        int first = watched.size();
        watchers++;
        try {
            work.run();
            return watched.size() == first ? List.of() : List.copyOf(watched.subList(first, watched.size()));
        } finally {
            if (--watchers == 0) {
                watched.clear();
            }
        }
    }

    /** Lets no skip end the running unit. */
    public void skipOnlyStepsOfUnit() {
        wholeUnits.clear(runningUnits - 1);
    }

    /** Returns whether the last skip of the unit that has just ended has cut it short. */
    public boolean hasEndedItsUnit(Skip last) {
        return wholeUnits.get(runningUnits) && scope.covers(last);
    }

    /** Returns whether a handler has skipped a failure of a node in the running unit. */
    public boolean isSkippingAt(String node) {
        return !skips.isEmpty()
                && skips.stream().anyMatch(skip -> skip.at().processorNodeId().equals(node));
    }

    public boolean isInUnit() {
        return runningUnits > 0;
    }

    public void unitEnded() {
        if (--runningUnits == 0 && suspects != null && suspects.hasControlPassed()) {
            unwinding = suspects.endOfTrial();
        }
    }

    /** Returns the handlers' decisions on the unit that has ended, whose dead letters the caller must {@link #write}. */
    public List<Skip> takeSkips(int first) {
        if (skips.size() == first) {
            return List.of();
        }
        if (unwinding instanceof RecordSkippedException skipped && !skipped.needsRewind()) {
            unwinding = null;
        }
        List<Skip> ofUnit = List.copyOf(skips.subList(first, skips.size()));
        skips.subList(first, skips.size()).clear();
        return ofUnit;
    }

    /** Returns the exception with which the task rewinds to undo a skipped record. */
    public RuntimeException rewindToSkip() {
        return unwind(new RecordSkippedException(true));
    }

    /**
     * Runs work that may be left half done, and returns the error that would have reached a handler or failed the task. Errors of the log
     * and of stores are still thrown.
     */
    public Optional<Throwable> contain(Runnable work) {
        isContaining = true;
        try {
            work.run();
            check();
            return Optional.empty();
        } catch (ContainedException contained) {
            unwinding = null;
            return Optional.ofNullable(contained.getCause());
        } catch (OutOfMemoryError exhausted) { // it may have interrupted a write of the engine
            throw exhausted;
        } catch (Error error) { // such as Kotlin's TODO(), which would fail each start until the work is withdrawn
            return Optional.of(error);
        } finally {
            isContaining = false;
        }
    }

    private RuntimeException unwind(RuntimeException signal) {
        unwinding = signal;
        return signal;
    }

    /** Throws if the error must not reach a handler or fail the task. */
    private void requireHandling(Exception error) {
        endTrial();
        if (unwinding == null && isContaining && !isOfStore(error)) {
            unwinding = new ContainedException(error);
        }
        if (unwinding == null && lacksOffsets.getAsBoolean()) {
            unwinding = new RewindException("a record without an offset has failed: " + error);
        }
        if (unwinding != null) {
            throw unwinding;
        }
    }

    public FaultCounts counts() {
        return counts;
    }

    /** Returns the number of records that the handlers have skipped, by node and stage. */
    public Map<DropSite, Long> dropsBySite() {
        return Collections.unmodifiableMap(dropsBySite);
    }

    /**
     * Handles a deserialization error. Returns normally if the record should be skipped.
     *
     * @param what describes the failed operation, for messages
     * @param remedy the advice if the handler fails the task
     * @throws RecordFault if the task must fail
     */
    public void unreadable(
            FaultContext at, ConsumerRecord<byte[], byte[]> record, String what, String remedy, Exception error) {
        applyOwnCategory(at, error);
        checkSerde(FaultKind.DESERIALIZATION, at, error);
        if (passesOver(at, Control.ofRecord(record.key()), error)) {
            return;
        }
        DeserializationExceptionHandler handler = handlers.deserialization();
        DeserializationExceptionHandler.Response response = ask(
                FaultKind.DESERIALIZATION,
                at,
                error,
                DeserializationExceptionHandler.Response::resume,
                () -> handler.handleError(at, record, error));
        switch (response.result()) {
            case RESUME ->
                write(decided(FaultKind.DESERIALIZATION, at, error, null, response.deadLetterQueueRecords()), false);
            case FAIL ->
                throw fail(
                        FaultKind.DESERIALIZATION,
                        at,
                        what + " (" + error + "). " + remedy,
                        error,
                        response.deadLetterQueueRecords());
        }
    }

    /** Fails the transaction for an error that no record can be blamed for, if it has a category or is one of the network. */
    public void classify(FaultContext at, Exception error) {
        applyOwnCategory(at, error);
        if (!isOfStore(error) && NetworkFailures.isIn(error)) {
            throw unwind(Suspects.retriable(at, error));
        }
    }

    /** Returns true if a trial passes over a failure, and false if it is for the handler. Throws if it may be an outage. */
    private boolean passesOver(FaultContext at, Control control, Exception error) {
        if (suspects == null || isContaining || isPostponing()) {
            return false;
        }
        if (NetworkFailures.isIn(error) && suspects.failed(at, control, error)) {
            throw unwind(Suspects.retriable(at, error));
        }
        return suspects.passOver(); // at its limit, the trial ends before a handler is asked
    }

    private static boolean isOfStore(Exception error) {
        return Causes.of(error).anyMatch(ProcessorStateException.class::isInstance);
    }

    private void recordFailed(FaultContext at) {
        if (suspects != null) {
            suspects.recordFailedAt(at.processorNodeId());
        }
    }

    /** Fails the transaction, and not the record, if the application has given the error a category. */
    private void applyOwnCategory(FaultContext at, Exception error) {
        for (Exception cause : Causes.of(error, Exception.class).toList()) {
            Optional<ErrorCategory> category = ownCategory(at, cause);
            if (category.isPresent()) {
                throw unwind(LogCallFailedException.fromUserCode(
                        cause instanceof RuntimeException unchecked
                                ? unchecked
                                : category.get().exception(cause.toString(), error)));
            }
        }
    }

    private void checkSerde(FaultKind kind, FaultContext at, Exception error) {
        Optional<UnusableSerdeException> unusable =
                Causes.of(error, UnusableSerdeException.class).findFirst();
        if (unusable.isPresent()) {
            String reason = unusable.get().getMessage() + "; " + kind.setting()
                    + " is not called, as the fault is in the serde and not in the record";
            throw fail(kind, at, reason, error, List.of());
        }
    }

    /**
     * Handles an exception of a timestamp extractor. Returns normally if the record should be skipped.
     *
     * @throws RecordFault if the task must fail
     */
    public void undated(FaultContext at, Record<?, ?> record, Exception error) {
        applyOwnCategory(at, error);
        checkSerde(FaultKind.PROCESSING, at, error);
        if (passesOver(at, Control.ofRecord(record.key()), error)) {
            return;
        }
        try {
            askProcessingHandler(
                    at,
                    record,
                    error,
                    "the timestamp extractor threw " + error + ". To skip such records, set "
                            + FaultKind.PROCESSING.setting() + " to LogAndContinueProcessingExceptionHandler");
        } catch (RecordFault fault) {
            throw error instanceof StreamsException ? fault.wrappedIn(RecordFault.Wrapper.NONE) : fault;
        }
    }

    /**
     * Handles an exception thrown while processing, punctuating or emitting results for a commit. Returns normally if
     * processing should continue.
     *
     * @param record the node's input; null if there was none
     * @throws RecordFault if the task must fail
     * @throws LogCallFailedException if the log failed, or the error classifier reports a transaction error
     */
    public void unprocessed(FaultContext at, @Nullable Record<?, ?> record, Exception error) {
        unprocessed(at, record, record == null ? Control.RESULT : Control.ofRecord(record.key()), error);
    }

    /** Like {@link #unprocessed}, for a punctuator. Its processor's records are its controls. */
    public void unpunctuated(FaultContext at, Exception error) {
        unprocessed(at, null, Control.RECORD, error);
    }

    private void unprocessed(FaultContext at, @Nullable Record<?, ?> record, Control control, Exception error) {
        if (record != null) {
            recordFailed(at);
        }
        if (error instanceof RecordFault released) {
            fatal = released; // no processor has caught it
        }
        check();
        LogCallFailedException call = LogCallFailedException.in(error);
        if (call != null) {
            throw unwind(call);
        }
        applyOwnCategory(at, error);
        if (isOfStore(error)) {
            throw fail(FaultKind.PROCESSING, at, "its store is broken (" + error + ")", error, List.of());
        }
        checkSerde(FaultKind.PROCESSING, at, error);
        if (!passesOver(at, control, error)) {
            askProcessingHandler(at, record, error);
        }
    }

    /** Fails the task for a failed cast directly after a source, where a wrong serde makes every record fail. */
    public void wrongSourceType(FaultContext at, Record<?, ?> record, Exception error) {
        check();
        throw fail(FaultKind.PROCESSING, at, wrongClass(record, error), error, List.of());
    }

    /**
     * Passes a record's error to the processing exception handler, regardless of the error's category. If the handler
     * responds with {@code RESUME}, the record is dropped and this method returns normally.
     *
     * @throws RecordFault if the handler responds with {@code FAIL} or throws
     */
    public void askProcessingHandler(FaultContext at, @Nullable Record<?, ?> record, Exception error) {
        askProcessingHandler(at, record, error, error.toString());
    }

    private void askProcessingHandler(FaultContext at, @Nullable Record<?, ?> record, Exception error, String reason) {
        ProcessingExceptionHandler handler = handlers.processing();
        ProcessingExceptionHandler.Response response = ask(
                FaultKind.PROCESSING,
                at,
                error,
                ProcessingExceptionHandler.Response::resume,
                () -> handler.handleError(at, record, error));
        switch (response.result()) {
            case RESUME ->
                skip(decided(
                        FaultKind.PROCESSING,
                        at,
                        error,
                        record == null ? null : record.key(),
                        response.deadLetterQueueRecords()));
            case FAIL -> {
                if (record == null && error instanceof TimeoutException timeout) {
                    // Kafka Streams starts a task again if a client times out in its punctuator.
                    throw unwind(LogCallFailedException.fromUserCode(timeout));
                }
                throw fail(FaultKind.PROCESSING, at, reason, error, response.deadLetterQueueRecords())
                        .catchable(true);
            }
        }
    }

    /**
     * Returns the category that the application has given to an error, if any.
     *
     * @throws RecordFault if its classifier throws
     */
    public Optional<ErrorCategory> ownCategory(FaultContext at, Throwable error) {
        try {
            return handlers.classifier().ownCategory(error);
        } catch (Throwable failure) {
            String classifier = "transaction.error.classifier "
                    + handlers.classifier().getClass().getName();
            Exception cause = error instanceof Exception exception ? exception : new StreamsException(error);
            throw handlerThrew(FaultKind.PROCESSING, classifier, at, cause, failure);
        }
    }

    private static String wrongClass(Record<?, ?> record, Exception error) {
        return error + "; the processor was given a key of type " + typeOf(record.key()) + " and a value of type "
                + typeOf(record.value())
                + ". Does it expect these, and does the source read them with the right serdes? "
                + FaultKind.PROCESSING.setting()
                + " is not called for a ClassCastException, as a wrong serde makes all records fail";
    }

    private static String typeOf(@Nullable Object data) {
        return data == null ? "null" : data.getClass().getName();
    }

    /**
     * Handles a serialization error. Returns normally if the output record should be dropped.
     *
     * @param what describes the failed operation, for messages
     * @param forwarded if not null, a failure counts as one of the processor that forwarded this record, as in Kafka
     *     Streams, so that the processing exception handler has the last word
     * @throws RecordFault if the task must fail
     */
    public void unserializable(
            FaultContext at,
            ProducerRecord<?, ?> record,
            String what,
            Exception error,
            SerializationExceptionOrigin origin,
            @Nullable Record<?, ?> forwarded) {
        recordFailed(at);
        applyOwnCategory(at, error);
        checkSerde(FaultKind.PRODUCTION, at, error);
        if (passesOver(at, Control.ofRecord(record.key()), error)) {
            return;
        }
        String reason = what + " (" + error + ")";
        ProductionExceptionHandler handler = handlers.production();
        ProductionExceptionHandler.Response response = error instanceof ClassCastException
                ? ProductionExceptionHandler.Response.fail()
                : ask(
                        FaultKind.PRODUCTION,
                        at,
                        error,
                        ProductionExceptionHandler.Response::resume,
                        () -> handler.handleSerializationError(at, record, error, origin));
        switch (response.result()) {
            case RESUME ->
                skip(decided(FaultKind.PRODUCTION, at, error, record.key(), response.deadLetterQueueRecords()));
            case FAIL, RETRY -> {
                if (forwarded == null || !response.deadLetterQueueRecords().isEmpty()) {
                    throw fail(FaultKind.PRODUCTION, at, reason, error, response.deadLetterQueueRecords())
                            .catchable(true);
                }
                askProcessingHandler(at, forwarded, new StreamsException(reason, error), reason);
            }
        }
    }

    /**
     * Handles the rejection of a sink's record, and sends it again for as long as the handler asks for that.
     *
     * @param key the key before serialization, for messages
     * @return whether a retry has written the record
     * @throws RecordFault if the task must fail
     */
    public boolean refused(FaultContext at, @Nullable Object key, OutputRecord record, KafkaException firstRefusal) {
        KafkaException refusal = firstRefusal;
        for (int attempt = 1; refusal != null && shouldRetry(at, key, record, refusal, attempt); attempt++) {
            refusal = output.topic(record.topic())
                    .send(record.partition(), record.timestamp(), record.key(), record.value(), record.headers());
        }
        return refusal == null;
    }

    /**
     * Asks the production exception handler about a sink's rejected record.
     *
     * @param attempt the number of attempts so far
     * @return true to retry, false to drop the record
     * @throws RecordFault if the task must fail
     */
    public boolean shouldRetry(
            FaultContext at, @Nullable Object key, OutputRecord record, KafkaException refusal, int attempt) {

        // ProducerRecord rejects a negative partition, which may be the reason for the refusal.
        Integer partition = record.partition();
        Integer shown = partition == null || partition < 0 ? null : partition;
        return shouldRetry(
                at,
                key,
                new ProducerRecord<>(
                        record.topic(),
                        shown,
                        record.timestamp(),
                        record.key(),
                        record.value(),
                        List.of(record.headers())),
                "a record for topic " + record.topic() + " is refused",
                refusal,
                attempt);
    }

    /**
     * Handles a record that a transactional sink has rejected. Returns normally if it should be dropped.
     *
     * @param what describes the failed operation, for messages
     * @throws RecordFault if the task must fail
     */
    public void rejectedBySink(
            FaultContext at, ProducerRecord<byte[], byte[]> record, String what, RecordRejectedBySinkException cause) {
        Verify.verify(!shouldRetry(at, null, record, what, cause, 1), "a rejection is not retriable");
    }

    /**
     * Handles a rejected output record.
     *
     * @param what describes the failed operation, for messages
     * @param attempt the number of attempts so far
     * @return true to retry, false to drop the record
     * @throws RecordFault if the task must fail
     */
    boolean shouldRetry(
            FaultContext at,
            @Nullable Object key,
            ProducerRecord<byte[], byte[]> record,
            String what,
            KafkaException refusal,
            int attempt) {
        ProductionExceptionHandler handler = handlers.production();
        // Kafka's producer waits for a missing topic and then times out, and handlers for Kafka Streams look for that.
        Exception shown = refusal instanceof UnknownTopicOrPartitionException && Dialect.CURRENT.wrapsLikeKafkaStreams()
                ? new TimeoutException(refusal.getMessage(), refusal)
                : refusal;
        ProductionExceptionHandler.Response response = ask(
                FaultKind.PRODUCTION,
                at,
                refusal,
                ProductionExceptionHandler.Response::resume,
                () -> handler.handleError(at, record, shown));
        String reason = what + ": " + refusal;
        return switch (response.result()) {
            case RESUME -> {
                Skip skip = decided(FaultKind.PRODUCTION, at, refusal, key, response.deadLetterQueueRecords());
                if (refusal instanceof RecordRejectedBySinkException) {
                    write(skip, false); // the sink's delivery leaves the record out by itself
                } else {
                    skip(skip);
                }
                yield false;
            }
            case FAIL ->
                throw fail(FaultKind.PRODUCTION, at, reason, escalated(refusal), response.deadLetterQueueRecords());
            case RETRY -> {
                if (refusal instanceof RetriableException && attempt <= MAX_RETRIES) {
                    announce(FaultKind.PRODUCTION, at, refusal, attempt, Fate.RETRIED);
                    yield true;
                }
                throw fail(
                        FaultKind.PRODUCTION,
                        at,
                        reason
                                + (refusal instanceof RetriableException
                                        ? "; tried " + attempt + " times"
                                        : "; not tried again, as that cannot help"),
                        escalated(refusal),
                        response.deadLetterQueueRecords());
            }
        };
    }

    /**
     * Returns the cause with which a task fails when a rejected output record is not dropped. An invalid record or
     * timestamp is wrapped as a transaction error, so that its error category decides the recovery; any other {@code
     * refusal} is returned unchanged.
     */
    private static Exception escalated(KafkaException refusal) {
        return refusal instanceof InvalidRecordException || refusal instanceof InvalidTimestampException
                ? LogCallFailedException.beforeWriting(refusal)
                : refusal;
    }

    /** Calls a handler, unless it has skipped this failure before a rewind. {@code resume} then repeats that response. */
    private <R> R ask(
            FaultKind kind,
            FaultContext at,
            Exception error,
            Function<List<ProducerRecord<byte[], byte[]>>, R> resume,
            Supplier<@Nullable R> call) {
        requireHandling(error);
        Interrupts.clearLeftOver(at.taskId());
        Optional<R> repeated = decisions.take(kind, at, error).map(resume);
        return repeated.isPresent() ? repeated.get() : callHandler(kind, at, error, call);
    }

    private <R> R callHandler(FaultKind kind, FaultContext at, Exception error, Supplier<@Nullable R> call) {
        R response;
        try {
            response = call.get();
        } catch (Throwable failure) {
            throw handlerThrew(kind, handlers.describe(kind), at, error, failure);
        } finally {
            Interrupts.clearLeftOver(at.taskId());
        }

        if (response == null) {
            String complaint = handlers.describe(kind) + " returned null";
            String reason = error + ", and " + complaint + " while handling it";
            if (!Dialect.CURRENT.wrapsLikeKafkaStreams()) {
                throw fail(kind, at, reason, error, List.of());
            }
            RecordFault fault = fail(kind, at, reason, error, new NullPointerException(complaint), List.of());
            fault.addSuppressed(error);
            throw fault;
        }
        return response;
    }

    @SuppressWarnings("ReferenceEquality") // an exception cannot suppress itself
    private RecordFault handlerThrew(
            FaultKind kind, String handler, FaultContext at, Exception error, Throwable failure) {
        boolean blamesHandler = Dialect.CURRENT.wrapsLikeKafkaStreams();
        RecordFault fault = fail(
                kind,
                at,
                error + ", and " + handler + " threw " + failure + " while handling it",
                error,
                blamesHandler ? failure : error,
                List.of());
        if (failure != error) {
            fault.addSuppressed(blamesHandler ? error : failure);
        }
        return fault;
    }

    private void skip(Skip skip) {
        if (watchers > 0) {
            watched.add(skip.at());
        }
        if (runningUnits == 0) {
            write(skip, skip.at().isDerived()); // a record that was only read, or else a punctuation
            return;
        }
        boolean endsUnit = wholeUnits.get(runningUnits - 1) && scope.covers(skip);
        if (skips.size() >= MAX_WAITING_SKIPS
                && runningUnits == 1
                && !endsUnit
                && !skip.at().isDerived()) {
            write(skip, true); // the unit goes on, and may yet have effects
            return;
        }
        skips.add(skip);
        if (endsUnit) {
            throw unwind(new RecordSkippedException(false));
        }
    }

    private void write(Skip skip, boolean hasEffects) {
        write(skip, hasEffects, Optional.empty());
    }

    /** Writes the dead letters of a skipped record into the transaction. Fails the task if one is refused. */
    public void write(Skip skip, boolean hasEffects, Optional<DeadLetterFacts.Emission> emission) {
        var facts = new DeadLetterFacts(skip.at().isDerived(), hasEffects, skip.key(), emission);
        for (ProducerRecord<byte[], byte[]> deadLetter : deadLetterOutput.describe(skip, facts)) {
            write(skip.kind(), skip.at(), skip.error(), deadLetter);
        }
        count(skip.kind(), skip.at(), skip.error());
    }

    private void count(FaultKind kind, FaultContext at, Exception error) {
        counts = counts.plusDropped(kind);
        dropsBySite.merge(new DropSite(at.processorNodeId(), kind.name().toLowerCase(Locale.ROOT)), 1L, Long::sum);
        if (counts.dropped(kind) % DROPS_PER_LINE == 1) {
            LOG.warn(
                    "task {} skips a record as decided by {}, dropped={} (logged once in {}): {}: {}",
                    at.taskId(),
                    kind.setting(),
                    counts.dropped(kind),
                    DROPS_PER_LINE,
                    at.describe(),
                    error.toString());
        }
    }

    /** Reports a handler's decision to skip. */
    private Skip decided(
            FaultKind kind,
            FaultContext at,
            Exception error,
            @Nullable Object key,
            List<ProducerRecord<byte[], byte[]>> deadLetters) {
        announce(kind, at, error, 1, deadLetters.isEmpty() ? Fate.SKIPPED : Fate.DEAD_LETTERED);
        var skip = new Skip(kind, at, error, key, deadLetters);
        if (writesDeadLetters()) { // otherwise no commit would ever free it
            decisions.add(skip);
        }
        return skip;
    }

    /**
     * Returns whether dead letters can be written. They cannot for a global or restoring store, whose records are
     * processed outside a transaction.
     */
    public boolean writesDeadLetters() {
        return !(output instanceof NoOutput);
    }

    /** Writes the dead letter of a late record into the transaction. Fails the task if it is refused. */
    public void writeLate(FaultContext at, ProducerRecord<byte[], byte[]> deadLetter) {
        var facts = new DeadLetterFacts(
                at.isDerived() || (deadLetter.key() == null && deadLetter.value() == null), true, null);
        write(
                FaultKind.PROCESSING,
                at,
                new StreamsException("the record is late, see late.records.topic"),
                deadLetterOutput.describe(deadLetter, at, facts));
    }

    /**
     * Writes the dead letter of a dropped record into the transaction. Fails the task if the write is rejected, so that
     * a dead letter is never lost.
     *
     * @param at the dropped record and the node that dropped it
     * @param error why the record was dropped
     */
    private void write(FaultKind kind, FaultContext at, Exception error, ProducerRecord<byte[], byte[]> deadLetter) {
        requireHandling(error);
        KafkaException refusal = deadLetterOutput.send(deadLetter, at.timestamp());
        if (refusal != null) {
            decisions.forget();
            RecordFault fault = fail(
                    kind,
                    at,
                    "its dead letter for topic " + deadLetter.topic() + " cannot be written: " + refusal
                            + "; it was to be dropped because of " + error + ", by "
                            + handlers.describe(kind),
                    error,
                    List.of());
            fault.addSuppressed(refusal);
            throw fault;
        }
    }

    /**
     * Writes the dead letters of an aborted transaction into the current one.
     *
     * @throws StreamsException if one is rejected
     */
    public void write(List<ProducerRecord<byte[], byte[]>> deadLetters) {
        for (ProducerRecord<byte[], byte[]> deadLetter : deadLetters) {
            KafkaException refusal = deadLetterOutput.send(deadLetter, 0);
            if (refusal != null) {
                throw new StreamsException(
                        "a dead letter for topic " + deadLetter.topic() + " is refused: " + refusal, refusal);
            }
        }
    }

    private RecordFault fail(
            FaultKind kind,
            FaultContext at,
            String reason,
            Exception error,
            List<ProducerRecord<byte[], byte[]>> deadLetters) {
        return fail(kind, at, reason, error, error, deadLetters);
    }

    private RecordFault fail(
            FaultKind kind,
            FaultContext at,
            String reason,
            Exception error,
            Throwable cause,
            List<ProducerRecord<byte[], byte[]>> deadLetters) {
        requireHandling(error);
        failuresInARow++;
        announce(kind, at, error, failuresInARow, Fate.FAILS_TASK);
        var facts = new DeadLetterFacts(at.isDerived(), at.isDerived(), null);
        RecordFault fault = new RecordFault(
                reason,
                at.describe(),
                cause,
                Lists.transform(
                        deadLetters, deadLetter -> withAttempt(deadLetterOutput.describe(deadLetter, at, facts))));
        fatal = fault;
        return fault;
    }

    private void announce(FaultKind kind, FaultContext at, Exception error, int attempt, Fate fate) {
        handlers.listener().recordFailed(at.taskId(), kind, at.describe(), error, attempt, fate);
    }

    private ProducerRecord<byte[], byte[]> withAttempt(ProducerRecord<byte[], byte[]> deadLetter) {
        ProducerRecord<byte[], byte[]> copy = new ProducerRecord<>(
                deadLetter.topic(),
                deadLetter.partition(),
                deadLetter.timestamp(),
                deadLetter.key(),
                deadLetter.value(),
                deadLetter.headers());
        copy.headers().add(ATTEMPT_HEADER, Integer.toString(failuresInARow).getBytes(UTF_8));
        return copy;
    }

    /**
     * Rethrows the error that failed the task. A processor may have caught it, but its work must not be committed.
     *
     * @throws RecordFault if the task has failed
     */
    public void check() {
        RuntimeException known = unwinding != null ? unwinding : fatal;
        if (known != null) {
            throw known;
        }
        while (!caught.isEmpty()) {
            write(caught.removeFirst().deadLetters());
        }
    }

    /**
     * Lets the task continue if a processor catches the fault that its {@code forward} is about to throw, which then has
     * the effect of the response {@code RESUME}. Returns false if the fault does not allow that.
     */
    public boolean release(RecordFault fault) {
        boolean isReleased = fault.equals(fatal) && fault.isCatchable();
        if (isReleased) {
            fatal = null;
            if (!fault.wasReleased() && !fault.deadLetters().isEmpty()) {
                caught.add(fault);
            }
            fault.released();
        }
        return isReleased;
    }

    /** Returns whether a record has failed the task since the last commit. */
    public boolean hasFailedSinceCommit() {
        return failuresInARow > 0;
    }

    /** Returns whether the transaction has skipped so many records that it should commit. */
    public boolean isFull() {
        return decisions.isFull();
    }

    @Override
    public void sealed() {
        Verify.verify(!isInTrial(), "a trial must not commit");
        decisions.sealed();
        if (suspects != null) {
            suspects.sealed();
        }
    }

    /**
     * Resets the count of consecutive record failures after a successful commit. If the next transaction already failed
     * while that commit was in flight, the count restarts at 1.
     */
    @Override
    public void committed() {

        failuresInARow = fatal == null ? 0 : 1;
        decisions.committed();
    }

    /** Clears the failure after a rollback. */
    @Override
    public void rewound() {
        caught.clear();
        unwinding = null;
        skips.clear();
        decisions.rewound();
        if (suspects != null) {
            suspects.rewound();
        }
        fatal = null;
    }
}
