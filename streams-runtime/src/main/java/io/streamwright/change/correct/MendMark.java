package io.streamwright.change.correct;

import io.streamwright.control.Entry;
import io.streamwright.task.input.OffsetValues;
import java.util.List;
import java.util.Optional;

/**
 * A task's answer to a step of an {@link Entry.Mend}, in the metadata of each of its offsets. It commits with the work that it describes.
 *
 * @param tasks how many tasks write the output, so that a missing answer shows
 * @param keys how many keys it has passed
 * @param failures how many of their rows it could not send
 */
public record MendMark(long stepId, long tasks, State state, long keys, long estimatedKeys, long failures) {
    private static final String ID = "mend/id";
    private static final String TASKS = "mend/tasks";
    private static final String STATE = "mend/state";
    private static final String KEYS = "mend/passed";
    private static final String ESTIMATE = "mend/estimate";
    private static final String FAILURES = "mend/failures";

    /** By their stored numbers. */
    private static final List<State> STATES = List.of(State.WAITING, State.SENDING, State.SENT, State.HOLDING);

    public enum State {
        /** The input that existed at the request has not reached the table yet. */
        WAITING,
        SENDING,
        /** The output has had a record for each row since the request. */
        SENT,
        /** The task processes nothing until it reads the end of the hold. */
        HOLDING
    }

    public static Optional<MendMark> in(OffsetValues saved) {
        long state = saved.get(STATE);
        return state == OffsetValues.NONE
                ? Optional.empty()
                : Optional.of(new MendMark(
                        saved.get(ID),
                        saved.get(TASKS),
                        STATES.get((int) state),
                        saved.get(KEYS),
                        saved.get(ESTIMATE),
                        saved.get(FAILURES)));
    }

    public void saveIn(OffsetValues saved) {
        saved.put(ID, stepId);
        saved.put(TASKS, tasks);
        saved.put(STATE, STATES.indexOf(state));
        saved.put(KEYS, keys);
        saved.put(ESTIMATE, estimatedKeys);
        saved.put(FAILURES, failures);
    }
}
