package io.streamwright.change.replay;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.hash.HashCode;
import com.google.common.hash.Hashing;
import io.streamwright.change.fill.SentRows;
import io.streamwright.state.ValueAndTimestamp;
import io.streamwright.task.TaskAccess;
import io.streamwright.topology.RememberingNode;
import io.streamwright.topology.RowMemory;
import io.streamwright.topology.TableOperator;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Stores the {@link RowMemory} of one processor.
 *
 * <p>Confined to the task's thread.
 */
final class ReceivedRows extends RowNotes implements RowMemory {
    private final List<HashCode> hashes;

    /** Tells the rows that a fill has yet to subscribe. Their updates do not reach the processor. */
    private final Predicate<Object> isWithheld;

    private BiFunction<Object, Object, byte @Nullable []> noteOfRow = (_, _) -> new byte[0];

    ReceivedRows(
            RememberedTable input,
            ReplayFeed feed,
            TaskAccess task,
            Optional<SentRows> fill,
            Predicate<HashCode> areValid) {
        super(input.table(), task, areValid);
        this.hashes = input.namesByStore().entrySet().stream()
                .map(store -> store.getValue() + "/" + feed.builds().list(List.of(store.getKey())))
                .map(name -> Hashing.murmur3_128().hashString(name, UTF_8))
                .toList();
        RememberingNode node = input.node();
        if (node.role() == RememberingNode.Role.SUBSCRIBER) {
            TableOperator subscriptions =
                    feed.topology.tables().ofStore(node.stores().getFirst()).orElseThrow();
            SentRows sent = fill.orElseThrow();
            this.isWithheld = key -> sent.withholds(subscriptions, key);
        } else {
            this.isWithheld = _ -> false;
        }
    }

    @Override
    public boolean has(Object key) {
        byte[] id = idOf(key);
        return hashes.stream().anyMatch(hash -> read(id, hash) != null);
    }

    @Override
    public byte @Nullable [] replace(Object key, byte @Nullable [] note) {
        byte[] id = idOf(key);
        byte[] former = null;
        for (HashCode hash : hashes) {
            byte[] before = read(id, hash);
            write(id, hash, before, note);
            former = before == null ? former : before;
        }
        return former;
    }

    @Override
    public void learnWith(BiFunction<Object, Object, byte @Nullable []> noteOfRow) {
        this.noteOfRow = noteOfRow;
    }

    @Override
    List<HashCode> hashes() {
        return hashes;
    }

    @Override
    void learn(Object key, Supplier<@Nullable ValueAndTimestamp<Object>> rows, @Nullable UnsentUpdates skipped) {
        byte[] id = idOf(key);
        List<HashCode> unknown =
                hashes.stream().filter(hash -> read(id, hash) == null).toList();
        if (unknown.isEmpty() || isWithheld.test(key)) {
            return;
        }
        task.nodes()
                .attempt(table.reader(), () -> {
                    ValueAndTimestamp<Object> row = rows.get();
                    byte[] note = row == null ? null : noteOfRow.apply(key, row.value());
                    unknown.forEach(hash -> write(id, hash, null, note));
                })
                .ifPresent(this::logOnce);
    }

    @Override
    String whatIsUnknown() {
        return "what " + table.reader() + " has received of some rows, so it relies on the present functions for those";
    }
}
