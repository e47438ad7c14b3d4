package io.streamwright.testing.oracle;

import io.streamwright.runtime.SimulatedApp;
import java.util.Set;

/** The code and the model of an {@link Application}'s shadow. */
interface Successor {
    SimulatedApp app();

    Disturbances disturbances();

    /**
     * Starts the shadow with the original's present version, or with another.
     *
     * @throws IncompatibleDeploymentException if that is refused
     */
    void start(Step step, boolean changesCode);

    /** Returns whether it has only run the version that the original runs now. */
    boolean hasSameCode();

    /** Returns the outputs that hold one table each. */
    Set<String> tables();

    /** Returns the outputs that the user must correct, because the original's code has a bug. */
    default Set<String> mendedTables() {
        return Set.of();
    }

    /** Returns whether the code of the two versions, or their input, gives a reason for a question. */
    boolean explains(String question);

    /** Returns whether the shadow can have read an input at another state of a global table than the original. */
    default boolean mayHaveOtherGlobalRows() {
        return false;
    }

    /** Returns whether a store of the shadow keeps results of calls. */
    default boolean hasStoreBehindCalls() {
        return false;
    }

    /** Returns whether the model can still judge the results if the user accepts a question. */
    boolean tolerates(String question);

    default void beforeSwitch(Dice dice) {}

    /** Moves the model to the successor, which {@link Application#app} now stands for. */
    void tookOver(SwitchAttempts attempts);

    /** Follows the savepoint from which it starts. */
    default void saved() {}
}
