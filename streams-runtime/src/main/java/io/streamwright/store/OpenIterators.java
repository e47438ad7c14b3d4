package io.streamwright.store;

import io.streamwright.processor.TaskId;
import io.streamwright.store.view.OpeningPlace;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The iterators that processors have open on a store.
 *
 * <p>To find the line that opens one costs as much as a look into a store. So lines are noted only when iterators have been forgotten:
 * when several are open at once, or one while no record is at work. A processor that forgets one forgets more.
 *
 * <p>Owner: the worker that owns the task.
 */
final class OpenIterators {
    private static final Logger LOG = LoggerFactory.getLogger(OpenIterators.class);

    /** As many may be open at once where one operator calls the next. */
    private static final int NOTED_FROM = 4;

    private static final int FIRST_WARNING = 100;
    private static final int NEXT_WARNING_TIMES = 10;
    private static final String NOT_NOTED = "";

    private final String store;
    private final List<MergedIterator> open = new ArrayList<>();
    /** Where each of them was opened. */
    private final List<String> openedAt = new ArrayList<>();

    private boolean anyForgotten;
    private long warnsFrom = FIRST_WARNING;

    OpenIterators(String store) {
        this.store = store;
    }

    void add(MergedIterator iterator) {
        boolean noted = anyForgotten || openedAt.size() >= NOTED_FROM;
        open.add(iterator);
        openedAt.add(noted ? OpeningPlace.find() : NOT_NOTED);
    }

    void remove(MergedIterator iterator) {
        int index = open.lastIndexOf(iterator);
        open.remove(index);
        openedAt.remove(index);
    }

    void forEach(Consumer<MergedIterator> action) {
        open.forEach(action);
    }

    int count() {
        return openedAt.size();
    }

    /** Looks at what is open while no record is at work, and warns if it becomes a lot. */
    void lookBetweenTransactions(TaskId task) {
        anyForgotten |= !openedAt.isEmpty();
        if (openedAt.size() >= warnsFrom) {
            warnsFrom = (long) openedAt.size() * NEXT_WARNING_TIMES;
            LOG.warn(
                    "task={} store={} openIterators={}: a processor does not close them, and each holds memory outside of the heap; "
                            + "close each iterator, best with try-with-resources. They were opened at {}",
                    task,
                    store,
                    openedAt.size(),
                    places());
        }
    }

    /** Closes what is open, and says so. */
    void close(TaskId task) {
        if (openedAt.isEmpty()) {
            return;
        }
        LOG.warn(
                "task={} store={} forgottenIterators={} were open when the task closed and are released now; close each "
                        + "iterator, best with try-with-resources, as it holds memory outside of the heap. They were opened at {}",
                task,
                store,
                openedAt.size(),
                places());
        List.copyOf(open).forEach(MergedIterator::close);
    }

    /** Returns the lines of the program that opened them, as far as they were noted. */
    Set<String> places() {
        Set<String> places = new TreeSet<>(openedAt);
        places.remove(NOT_NOTED);
        return places;
    }
}
