package io.streamwright.testing.oracle;

import io.streamwright.control.SimulatedImage;
import io.streamwright.errors.MisconfiguredInternalTopicException;
import io.streamwright.runtime.SimulatedApp;
import io.streamwright.savepoint.Rescaling;
import io.streamwright.savepoint.Savepoint;
import io.streamwright.savepoint.SavepointEdit;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/** A kind of application that has a {@link Lifetime}: its code, its producers, and the model of its results. */
interface Application extends AutoCloseable {
    /** Returns the instances that are in production, whichever id they have by now. */
    SimulatedApp app();

    Disturbances disturbances();

    Bystanders bystanders();

    /** Returns whether its code and its model have what an action needs. */
    boolean allows(Action action);

    // ---- instances

    /** Starts the first version, and runs until it has some state. */
    void begin();

    boolean isRunning();

    /** Returns whether it has run since it was last reset. */
    boolean hasState();

    void startIfStopped();

    /** Transactions may stay open, and partitions unavailable. */
    void stop(boolean crashes);

    /** Replaces the instances with those of another version. Returns false if that was refused, so that the former one runs. */
    boolean deploy(Step step, Runnable afterStart);

    /** Lets the next start take the version that has last run on the present state. */
    void goBack();

    /** Makes the functions slow that a fill calls. */
    default void slowDown(int rows) {}

    // ---- input

    /** Writes some records now. */
    void changeInput(String name);

    /** Spreads records over the coming time. */
    void produce(Step step, long durationMs);

    /** Mends functions that would fail for records which are still to come. */
    default void fixFunctions() {}

    /** Lets retention and compaction remove records. */
    void clean(Step step);

    /** Returns whether the message of an instance's stop names a cause that its input has. */
    default boolean hasToStopFor(String message) {
        return false;
    }

    /** Returns whether the inputs have all of their records, each in the partition of its key. */
    boolean hasWholeInputs();

    /** Returns whether the inputs have been cleaned beyond the application's offsets. */
    boolean hasLostUnreadInput();

    /** Writes records for which the code fails. */
    void breakRecords(Step step);

    // ---- commands

    /** Returns an action that tells the model of a return to the present state. Inputs and outputs do not go back. */
    Runnable backUp();

    /** Changes rows in the model, and in a savepoint of the present state. */
    void edit(Step step, Savepoint savepoint, SavepointEdit edit);

    /** Prepares for a replay, runs the command, and returns whether it was done. */
    boolean replay(BooleanSupplier command);

    /** Stops the producers and the instances as the manual says, runs the command, and returns whether it was done. */
    boolean rescale(Step step, Predicate<Rescaling> command);

    /** Adds a shadow that is not started, and that will begin with the present state or without any. */
    Successor addShadow(String id, boolean fromSavepoint);

    /** Mends the outputs that wait for it, while input arrives. */
    default void mendUnderLoad(Step step) {}

    // ---- results

    /** Takes a warning, a line of a command's report, or an accepted question. */
    void hear(String message);

    /** Returns whether its judge can tell which results an accepted question excuses. */
    boolean toleratesLosses();

    /** Processes all input and dead letters, and judges the results. */
    void checkEnd(BooleanSupplier replay);

    default void note(Object event) {
        app().cluster().timeline().note(event);
    }

    /** Runs until all partitions are available, and none has an open transaction. */
    default void awaitTransactions() {
        app().runUntil("no transaction is open", () -> {
            app().cluster().writeSkippedMarkers();
            return app().cluster().isAvailable() && !app().cluster().hasOpenTransactions();
        });
    }

    /** A rescale leaves orphaned topics as they are, so a version that returns to one is told to delete it. Returns its name. */
    default String deleteOrphan(MisconfiguredInternalTopicException refusal) {
        String topic = requireOrphan(refusal, app());
        note(topic + " is deleted");
        app().cluster().topics().delete(topic);
        return topic;
    }

    /** Returns the orphaned topic that a refusal names, and throws any other refusal. */
    default String requireOrphan(MisconfiguredInternalTopicException refusal, SimulatedApp refused) {
        String topic =
                refusal.getMessage().replaceAll("^internal topic (\\S+) .*orphaned at a rescale, delete it.*", "$1");
        boolean isInUse = SimulatedImage.of(app().cluster(), refused.id()).deployment().descriptions().values().stream()
                .anyMatch(store -> !store.isOrphaned()
                        && (store.topic().equals(topic) || store.inputs().containsKey(topic)));
        if (isInUse || !app().cluster().topics().names().contains(topic)) {
            throw refusal;
        }
        return topic;
    }

    @Override
    void close();
}
