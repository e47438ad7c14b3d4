package io.streamwright.testing;

import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.jspecify.annotations.Nullable;

/**
 * Selects the log calls that trigger a fault, and arms the fault.
 *
 * <p>By default the fault fires once, on the next call of its kind, before the call reaches the log. Not thread-safe.
 */
public final class FaultBuilder {
    private final Faults faults;
    private final LogCall call;
    private @Nullable String transactionalId;
    private @Nullable String topic;
    private @Nullable Predicate<ProducerRecord<byte[], byte[]>> record;
    private int skip;
    private int times = 1;
    private boolean afterEffect;

    FaultBuilder(Faults faults, LogCall call) {
        this.faults = faults;
        this.call = call;
    }

    /**
     * Restricts the fault to calls with one transactional id.
     *
     * @param transactionalId for a task, {@code <application.id>-<task id>}, such as {@code app-0_1}
     * @throws IllegalArgumentException if this kind of call has no transactional id
     */
    public FaultBuilder ofWriter(String transactionalId) {
        require(call.hasWriter(), "is not a call of a writer");
        this.transactionalId = transactionalId;
        return this;
    }

    /**
     * Restricts the fault to calls that involve a topic. A {@link LogCall#POLL} matches if the topic is among those
     * assigned to the reader.
     *
     * @throws IllegalArgumentException if this kind of call has no topic
     */
    public FaultBuilder ofTopic(String topic) {
        require(call.hasTopics(), "names no topic");
        this.topic = topic;
        return this;
    }

    /**
     * Restricts the fault to appends of matching records or, for later calls such as a commit, to transactions that
     * contain one. Records appended before the fault is armed are ignored.
     *
     * @param record tests each appended record, on the appending thread
     * @throws IllegalArgumentException unless {@link LogCall#hasRecords} is true for this kind of call
     */
    public FaultBuilder withRecord(Predicate<ProducerRecord<byte[], byte[]>> record) {
        require(call.hasRecords(), "is not made with a transaction's records");
        this.record = record;
        return this;
    }

    /**
     * Lets this many matching calls pass before the fault fires.
     *
     * @throws IllegalArgumentException if {@code calls} is negative
     */
    public FaultBuilder skip(int calls) {
        require(calls >= 0, "cannot be skipped " + calls + " times");
        this.skip = calls;
        return this;
    }

    /**
     * Sets the number of calls on which the fault fires. The default is one.
     *
     * @throws IllegalArgumentException if {@code calls} is not positive
     */
    public FaultBuilder times(int calls) {
        require(calls > 0, "cannot be triggered " + calls + " times");
        this.times = calls;
        return this;
    }

    /** Fires the fault on every matching call until it is disarmed. */
    public FaultBuilder always() {
        this.times = Integer.MAX_VALUE;
        return this;
    }

    /** Fires the fault before the call reaches the log, so a failed call has no effect. This is the default. */
    public FaultBuilder before() {
        this.afterEffect = false;
        return this;
    }

    /**
     * Fires the fault after the call has taken effect, to simulate a delayed or lost response.
     *
     * @throws IllegalArgumentException if this kind of call is read-only
     */
    public FaultBuilder afterItTookEffect() {
        require(call.hasEffect(), "has no effect after which it could fail");
        this.afterEffect = true;
        return this;
    }

    private void require(boolean holds, String objection) {
        if (!holds) {
            throw new IllegalArgumentException("the call " + call + " " + objection);
        }
    }

    /** Arms a fault that fails each selected call with an exception from the supplier. */
    public Fault fail(Supplier<? extends RuntimeException> failure) {
        return arm(false, FaultBuilder::nothing, failure);
    }

    /**
     * Arms a fault that blocks the selected calls until {@link Fault#release}. For a {@link LogCall#COMMIT} or {@link
     * LogCall#ABORT} that has taken effect, it delays the returned future instead of blocking a thread.
     */
    public Fault hold() {
        return arm(true, FaultBuilder::nothing, null);
    }

    /**
     * Arms a fault that delays the selected calls until {@code Fault.release()}, as {@link #hold} does, and then fails
     * them with an exception from {@code failure}.
     */
    public Fault holdThenFail(Supplier<? extends RuntimeException> failure) {
        return arm(true, FaultBuilder::nothing, failure);
    }

    /**
     * Arms a fault that runs an action at each selected call and then lets the call proceed.
     *
     * @param action runs on the calling thread, or on a log thread for the response to a commit or abort; if it throws,
     *     the call fails with that exception
     */
    public Fault run(Runnable action) {
        return arm(false, action, null);
    }

    /** Arms a fault that only counts the selected calls; see {@link Fault#fired}. */
    public Fault watch() {
        return run(FaultBuilder::nothing);
    }

    private static void nothing() {}

    private Fault arm(boolean holds, Runnable action, @Nullable Supplier<? extends RuntimeException> failure) {
        var point = new FaultPoint(call, transactionalId, topic, record, skip, times, afterEffect);
        var fault = new Fault(point, holds, action, failure);
        faults.arm(fault);
        return fault;
    }
}
