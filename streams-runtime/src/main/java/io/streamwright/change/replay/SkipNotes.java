package io.streamwright.change.replay;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import io.streamwright.control.Builds;
import io.streamwright.state.KeyValueIterator;
import io.streamwright.state.KeyValueStore;
import io.streamwright.store.NoteStores;
import io.streamwright.task.graph.TaskContext;
import io.streamwright.task.rollback.TransactionalState;
import io.streamwright.topology.TableOperator;
import java.util.List;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/** One of a task's {@link NoteStores}. Confined to the task's thread. */
final class SkipNotes implements TransactionalState {
    private final TaskContext task;
    private final String name;
    private final Builds builds;

    /** Null until the store is first used after a rewind. */
    private @Nullable Boolean mayHaveAny;

    SkipNotes(TaskContext task, String owner, Builds builds) {
        this.task = task;
        this.name = NoteStores.Kind.SKIPS.storeOf(owner);
        this.builds = builds;
    }

    /** Returns false if there is no note, which saves looking for one. */
    boolean mayHaveAny() {
        if (mayHaveAny == null) {
            try (KeyValueIterator<Bytes, byte[]> all = store().all()) {
                mayHaveAny = all.hasNext();
            }
        }
        return mayHaveAny;
    }

    /** Starts the hash of a note's key. A rebuilt aggregation begins with whole rows, so it finds no note from before. */
    Hasher about(TableOperator aggregation) {
        return Hashing.murmur3_128()
                .newHasher()
                .putString(builds.list(List.of(aggregation.store().orElseThrow())) + " ", UTF_8);
    }

    byte @Nullable [] get(byte[] key) {
        return store().get(Bytes.wrap(key));
    }

    void put(byte[] key, byte @Nullable [] note) {
        mayHaveAny = true;
        store().put(Bytes.wrap(key), note);
    }

    @SuppressWarnings("unchecked") // as NoteStores defines it
    private KeyValueStore<Bytes, byte[]> store() {
        return (KeyValueStore<Bytes, byte[]>) task.stores().store(name);
    }

    @Override
    public void rewound() {
        mayHaveAny = null;
    }
}
