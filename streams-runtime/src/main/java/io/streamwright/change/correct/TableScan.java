package io.streamwright.change.correct;

import io.streamwright.change.fill.KeyScan;
import io.streamwright.change.fill.StoreAccess;
import io.streamwright.control.Entry;
import io.streamwright.loop.Causes;
import io.streamwright.store.ListedKeys.Listed;
import io.streamwright.task.TaskAccess;
import io.streamwright.task.input.OffsetValues;
import io.streamwright.topology.Blueprint;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One task's pass over the keys of a table, for a step of a mend. A row that changes meanwhile reaches the output by itself, so the pass
 * may miss its key or take it twice.
 *
 * <p>Confined to the task's thread.
 */
final class TableScan implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(TableScan.class);

    private static final String STORE = "store";

    private final String prefix;
    private final Entry.Mend request;
    private final TaskAccess task;
    private final Supplier<RowResender> opener;
    private final List<String> keyStores;
    private final long estimatedKeys;

    private int index;
    private KeyScan scan;
    private long keys;
    private long failures;

    /** Null until the first key. */
    private @Nullable RowResender sender;

    TableScan(Entry.Mend request, OutputPath path, Blueprint topology, TaskAccess task, String prefix) {
        this.prefix = prefix;
        this.request = request;
        this.task = task;
        this.opener = () -> new RowResender(request, path, topology, task);
        this.keyStores = path.streams().getFirst().rows().orElseThrow().keyStores();
        this.estimatedKeys = keyStores.stream()
                .mapToLong(new StoreAccess(task.context())::estimatedRows)
                .sum();
        this.scan = scanOf(0);
    }

    private KeyScan scanOf(int store) {
        return new KeyScan(new StoreAccess(task.context()).keys(keyStores.get(store)), prefix);
    }

    /** Continues behind the keys of a commit. */
    void restore(MendMark mark, OffsetValues committed) {
        keys = mark.keys();
        failures = mark.failures();
        index = Math.clamp(committed.get(prefix + STORE), 0, keyStores.size() - 1);
        scan = scanOf(index);
        scan.restore(committed, /* repeats= */ true);
    }

    void save(OffsetValues saved) {
        saved.put(prefix + STORE, index);
        scan.save(saved);
    }

    MendMark mark(long tasks, MendMark.State state) {
        return new MendMark(request.stepId(), tasks, state, keys, estimatedKeys, failures);
    }

    /** Sends the row of the next key. Returns false if no key is left. */
    boolean sendNext() {
        task.flushCaches();
        Listed<Object> key = scan.next();
        while (key == null && index + 1 < keyStores.size()) {
            scan = scanOf(++index);
            key = scan.next();
        }
        if (key == null) {
            return false;
        }
        if (sender == null) {
            sender = opener.get();
        }
        keys++;
        sender.resend(keyStores.get(index), key).ifPresent(this::failed);
        return true;
    }

    private void failed(Throwable cause) {
        if (failures++ == 0) {
            LOG.warn(
                    "task {} cannot send a row of store {} to output {}, which therefore needs a mend: {}",
                    task.context().environment().taskId(),
                    keyStores.get(index),
                    request.output(),
                    Causes.message(cause),
                    cause);
        }
    }

    @Override
    public void close() {
        RowResender open = sender;
        sender = null;
        if (open != null) {
            open.close();
        }
    }
}
