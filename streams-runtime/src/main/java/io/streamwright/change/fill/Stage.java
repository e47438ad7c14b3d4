package io.streamwright.change.fill;

import io.streamwright.topology.TableOperator;
import java.util.List;
import java.util.Optional;

/**
 * One scan of a store's keys during a fill.
 *
 * @param target what the status and the log name
 * @param node where the work for each key starts
 * @param gate the node that gets no update of a key before this scan has passed it
 * @param earlierStores those whose keys have been handled by the stages just before this one
 * @param route that of the rows, if they pass topics
 */
record Stage(
        Action action,
        String target,
        TableOperator table,
        String node,
        Optional<String> gate,
        String keyStore,
        List<String> earlierStores,
        Optional<Route> route) {

    enum Action {
        /** Deletes an outdated row of the table. */
        CLEAR,
        /** Computes a row, and writes it to the table's store. */
        COMPUTE,
        /** Gives a row to the node as an insertion. */
        SEND,
        /** Does so for the windows that are open. A new suppression counts the others as emitted. */
        SEND_OPEN,
        /** Replaces an update that waits in a suppression by the present row. */
        REFRESH
    }
}
