package io.streamwright.errors;

/**
 * The topology cannot continue from the state that an earlier deployment of the application left. No record was processed, unless it is
 * the cause of a failure: a change of keys can show only when they are serialized.
 *
 * <p>Besides the common changes in docs/change/deployment.md, these are refused:
 *
 * <ul>
 *   <li>A {@code toTable} gets a new store, as it does if you aggregate or join it, and some of its input is already consumed.
 *   <li>A store that a stream or processor feeds returns after it has missed input.
 *   <li>Combining is switched on or off before its repartition topic is empty.
 *   <li>A changelog was deleted or recreated, or logging is enabled for a persistent store that had none.
 *   <li>A source table would lack rows that were already consumed. That happens if it gets a new or renamed store, or its own changelog, as
 *       with {@code topology.optimization} from {@code all} to {@code none}. It also happens if the table is to be restored from another
 *       topic, or from one whose oldest records were deleted.
 *   <li>A source table has no store, and some of its records are already consumed. You add a filter or mapping with a store to it, which would
 *       lack those rows.
 * </ul>
 */
public class IncompatibleDeploymentException extends StreamsException {
    private static final long serialVersionUID = 1L;

    /** Creates an exception whose message names the incompatible stores, what changed, and how to resolve it. */
    public IncompatibleDeploymentException(String message) {
        super(message);
    }
}
