package io.streamwright.task.input;

import java.util.List;
import java.util.Optional;

/**
 * A task's answer to a drain, in the metadata of each of its offsets. It commits with the work that it describes.
 *
 * @param partitions how many input partitions all tasks of the application have, so that a missing answer shows
 */
public record DrainMark(long drainId, long partitions, State state) {
    private static final String ID = "drain";
    private static final String PARTITIONS = "drain/partitions";
    private static final String STATE = "drain/state";

    /** By their stored numbers. */
    private static final List<State> STATES = List.of(State.IDLE, State.BUSY, State.WAITING);

    public enum State {
        /** It has no work beyond what its offsets show. */
        IDLE,
        /** It has pending calls, rows to send or results to emit, or has yet to learn its event time. */
        BUSY,
        /** Its next record must come after input that the drain holds back. */
        WAITING
    }

    public static Optional<DrainMark> in(OffsetValues saved) {
        return Optional.ofNullable(saved.find(STATE))
                .map(state -> new DrainMark(saved.get(ID), saved.get(PARTITIONS), STATES.get(state.intValue())));
    }

    public void saveIn(OffsetValues saved) {
        saved.put(ID, drainId);
        saved.put(PARTITIONS, partitions);
        saved.put(STATE, STATES.indexOf(state));
    }
}
