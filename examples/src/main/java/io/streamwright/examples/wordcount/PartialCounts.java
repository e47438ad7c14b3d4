package io.streamwright.examples.wordcount;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import io.streamwright.processor.api.ContextualProcessor;
import io.streamwright.processor.api.EmitOnCommit;
import io.streamwright.processor.api.Record;

/**
 * Counts the words of one transaction before they are repartitioned, like a combiner in MapReduce.
 *
 * <p>The map needs no store: it is emptied into the transaction before each commit, and after an abort the task creates a
 * new processor and reads the lines again.
 *
 * <p>Confined to the task's thread.
 */
final class PartialCounts extends ContextualProcessor<byte[], byte[], String, Long> implements EmitOnCommit {
    private static final int MAX_WORDS = 100_000;

    private final Multiset<String> words = HashMultiset.create();
    private long timestamp;

    @Override
    public void process(Record<byte[], byte[]> line) {
        if (line.value() == null) {
            return;
        }
        words.addAll(Words.of(Words.decode(line.value())));
        timestamp = line.timestamp();
        if (words.elementSet().size() >= MAX_WORDS) {
            emitPending();
        }
    }

    @Override
    public void emitPending() {
        words.forEachEntry((word, count) -> context().forward(new Record<>(word, (long) count, timestamp)));
        words.clear();
    }
}
