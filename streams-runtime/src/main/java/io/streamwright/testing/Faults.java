package io.streamwright.testing;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.kafka.clients.producer.ProducerRecord;

/**
 * The armed faults of a log. Thread-safe.
 *
 * <p>Faults that match the same call apply in the order they were armed, up to the first that fails it.
 */
final class Faults {
    private final List<Fault> armed = new CopyOnWriteArrayList<>();

    void arm(Fault fault) {
        armed.add(fault);
    }

    /** Disarms all faults and releases all held calls. */
    void clear() {
        armed.forEach(Fault::disarm);
        armed.forEach(Fault::release);
        armed.clear();
    }

    boolean isEmpty() {
        return armed.isEmpty();
    }

    /** Runs a call, applying faults before and after it. */
    void run(Invocation call, Runnable work) {
        before(call);
        work.run();
        after(call);
    }

    <T> T get(Invocation call, Supplier<T> work) {
        return get(call, work, lost -> {});
    }

    /**
     * Runs a call that has a result, applying faults before and after it.
     *
     * @param lost disposes of the result if a fault fails the call after it took effect
     */
    <T> T get(Invocation call, Supplier<T> work, Consumer<? super T> lost) {
        before(call);
        T result = work.get();
        try {
            after(call);
        } catch (RuntimeException | Error failure) {
            try {
                lost.accept(result);
            } catch (RuntimeException second) {
                failure.addSuppressed(second);
            }
            throw failure;
        }
        return result;
    }

    void before(Invocation call) {
        apply(striking(call, false));
    }

    void after(Invocation call) {
        apply(striking(call, true));
    }

    private static void apply(List<Fault> faults) {
        for (Fault fault : faults) {
            fault.hold();
            fault.act();
        }
    }

    /**
     * Applies, without blocking, the injected faults that fire after {@code call} has taken effect.
     *
     * @return a future of the injected exception, if any, which completes once no fault delays the call
     */
    CompletableFuture<Optional<RuntimeException>> afterReply(Invocation call) {
        List<Fault> striking = striking(call, true);
        return CompletableFuture.allOf(striking.stream().map(Fault::released).toArray(CompletableFuture<?>[]::new))
                .thenApply(ignored -> failureOf(striking));
    }

    private static Optional<RuntimeException> failureOf(List<Fault> faults) {
        try {
            faults.forEach(Fault::act);
            return Optional.empty();
        } catch (RuntimeException failure) {
            return Optional.of(failure);
        }
    }

    private List<Fault> striking(Invocation call, boolean afterEffect) {
        List<Fault> striking = new ArrayList<>();
        for (Fault fault : armed) {
            if (fault.isAfterEffect() == afterEffect && fault.strikes(call)) {
                striking.add(fault);
                if (fault.fails()) {
                    break;
                }
            }
        }
        return striking;
    }

    boolean hasRecordCondition() {
        return armed.stream().anyMatch(Fault::hasRecordCondition);
    }

    /** Returns the faults whose record filter matches. */
    Set<Fault> about(String transactionalId, ProducerRecord<byte[], byte[]> record) {
        Set<Fault> about = new HashSet<>();
        for (Fault fault : armed) {
            if (fault.isAbout(transactionalId, record)) {
                about.add(fault);
            }
        }
        return about;
    }
}
