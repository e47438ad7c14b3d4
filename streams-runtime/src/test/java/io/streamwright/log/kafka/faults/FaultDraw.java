package io.streamwright.log.kafka.faults;

import com.google.common.collect.ConcurrentHashMultiset;
import com.google.common.collect.Multiset;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SplittableRandom;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides which calls of one run fail.
 *
 * <p>The nth call of a kind in a round fails with a chance in proportion to 1/n. So a call that is made once has a fair chance, and one that is made
 * a million times still lets the run advance. The seed fixes each decision, but not which thread makes the nth call, or when.
 *
 * <p>Thread-safe.
 */
final class FaultDraw {
    private static final Logger LOG = LoggerFactory.getLogger(FaultDraw.class);

    private final long seed;
    private final FaultCounts counts;
    private volatile Optional<Round> round = Optional.empty();
    private int rounds;

    FaultDraw(long seed, FaultCounts counts) {
        this.seed = seed;
        this.counts = counts;
    }

    /** Starts a round of faults, in which each kind counts from 1 again. */
    synchronized void startRound() {
        round = Optional.of(new Round(++rounds, ConcurrentHashMultiset.create()));
    }

    /** Lets no call fail until the next round. */
    void calm() {
        round = Optional.empty();
    }

    /**
     * Counts a call, and returns its fault if it has one.
     *
     * @param chance that the first call of a round fails
     */
    Optional<Fault> next(String kind, double chance) {
        counts.called(kind);
        return round.flatMap(current -> {
            int ordinal = current.calls.add(kind, 1) + 1;
            var random = new SplittableRandom(new SplittableRandom(seed).nextLong()
                    + ((long) Objects.hash(kind, current.number) << 32)
                    + ordinal);
            return random.nextDouble() * ordinal < chance ? Optional.of(new Fault(kind, random)) : Optional.empty();
        });
    }

    private record Round(int number, Multiset<String> calls) {}

    /** The fault of one call. Confined to the calling thread. */
    final class Fault {
        private final String kind;
        private final SplittableRandom random;

        private Fault(String kind, SplittableRandom random) {
            this.kind = kind;
            this.random = random;
        }

        boolean flip() {
            return random.nextBoolean();
        }

        <T> T oneOf(List<T> choices) {
            return choices.get(random.nextInt(choices.size()));
        }

        /** Counts the fault, and returns what strikes. */
        <T> T strike(boolean isAfterEffect, T failure) {
            counts.failed(kind, isAfterEffect);
            LOG.info(
                    "seed {}: {} fails {} its effect: {}",
                    seed,
                    kind,
                    isAfterEffect ? "after" : "before",
                    String.valueOf(failure));
            return failure;
        }
    }
}
