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
    /** Precedes the names of the answer to the command. */
    public static final String OF_COMMAND = "mend/";

    private static final String ID = "id";
    private static final String TASKS = "tasks";
    private static final String STATE = "state";
    private static final String KEYS = "passed";
    private static final String ESTIMATE = "estimate";
    private static final String FAILURES = "failures";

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

    public static Optional<MendMark> in(OffsetValues saved, String prefix) {
        long state = saved.get(prefix + STATE);
        return state == OffsetValues.NONE
                ? Optional.empty()
                : Optional.of(new MendMark(
                        saved.get(prefix + ID),
                        saved.get(prefix + TASKS),
                        STATES.get((int) state),
                        saved.get(prefix + KEYS),
                        saved.get(prefix + ESTIMATE),
                        saved.get(prefix + FAILURES)));
    }

    public void saveIn(OffsetValues saved, String prefix) {
        saved.put(prefix + ID, stepId);
        saved.put(prefix + TASKS, tasks);
        saved.put(prefix + STATE, STATES.indexOf(state));
        saved.put(prefix + KEYS, keys);
        saved.put(prefix + ESTIMATE, estimatedKeys);
        saved.put(prefix + FAILURES, failures);
    }
}
