package io.streamwright.store.memory;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class StateMemoryTest {
    private static final long BUDGET_BYTES = 1_000;

    private final StateMemory memory = new StateMemory();
    private final List<String> evictions = new ArrayList<>();

    @Test
    void evictionAhead_startsAtSevenEighthsOfTheBudget() {
        Store store = new Store("only", 874);
        memory.reclaimAhead();
        assertThat(evictions).isEmpty();

        store.grow(1);
        memory.reclaimAhead();

        assertThat(evictions).containsExactly("only");
    }

    @Test
    void largeBudget_isUsedOnlyWhileStoresMiss() {
        Store store = new Store("only", 2 * StateMemory.MIN_NEEDED_BYTES, 1L << 30);
        memory.reclaimAhead();
        assertThat(evictions).hasSize(1);

        IntStream.range(0, 3_000).forEach(any -> memory.missed());
        memory.reclaimAhead();
        assertThat(evictions).hasSize(1);

        memory.evicted(2 * store.bytes);
        memory.reclaimAhead();
        assertThat(evictions).hasSize(2);
    }

    @Test
    void unfinishedEviction_isFinishedBeforeALargerStoreIsChosen() {
        Store first = new Store("first", 450);
        Store second = new Store("second", 440);
        memory.reclaimAhead();

        second.grow(50);
        first.isFlushed = true;
        memory.reclaimAhead();
        memory.reclaimAhead();

        assertThat(evictions).containsExactly("first", "first", "second");
    }

    @Test
    void storeThatClosesDuringAnEviction_isNotAskedAgain() {
        Store first = new Store("first", 450);
        Store second = new Store("second", 440);
        memory.reclaimAhead();

        memory.leave(first);
        second.grow(10);
        memory.reclaimAhead();

        assertThat(evictions).containsExactly("first", "second");
    }

    @ParameterizedTest
    @CsvSource({"600, second", "300, first"})
    void storeIsBeingEvicted_anotherWorkerTakesTheNext_unlessThatIsMuchSmaller(long secondBytes, String chosen) {
        var first = new Evicted("first", 800);
        new Evicted("second", secondBytes);
        first.meanwhile = memory::reclaim;

        memory.reclaim();

        assertThat(evictions).containsExactly("first", chosen);
    }

    /** Frees all of the budget, after another worker has had its turn. */
    private final class Evicted implements StateMemory.Member {
        private final String name;
        private final long bytes;
        private Runnable meanwhile = () -> {};

        Evicted(String name, long bytes) {
            this.name = name;
            this.bytes = bytes;
            memory.join(this, BUDGET_BYTES);
            memory.add(bytes);
        }

        @Override
        public long evictableBytes() {
            return bytes;
        }

        @Override
        public boolean evict() {
            evictions.add(name);
            Runnable once = meanwhile;
            meanwhile = () -> {};
            once.run();
            memory.add(-memory.usedBytes());
            return true;
        }

        @Override
        public boolean evictAhead() {
            return false;
        }
    }

    /** Frees a byte for each eviction, once it is flushed. */
    private final class Store implements StateMemory.Member {
        private final String name;
        private long bytes;
        private boolean isFlushed;

        Store(String name, long bytes) {
            this(name, bytes, BUDGET_BYTES);
        }

        Store(String name, long bytes, long budgetBytes) {
            this.name = name;
            memory.join(this, budgetBytes);
            grow(bytes);
        }

        void grow(long more) {
            bytes += more;
            memory.add(more);
        }

        @Override
        public long evictableBytes() {
            return bytes;
        }

        @Override
        public boolean evict() {
            throw new AssertionError("eviction ahead must not wait for the disk");
        }

        @Override
        public boolean evictAhead() {
            evictions.add(name);
            if (isFlushed) {
                grow(-1);
            }
            return isFlushed;
        }
    }
}
