package io.streamwright.testing;

import io.streamwright.log.client.EngineLog;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The armed faults of a log. Thread-safe.
 *
 * <p>Faults that match the same call apply in the order they were armed, up to the first that fails it.
 */
final class Faults {
    private static final Logger LOG = LoggerFactory.getLogger(FaultyLog.class);

    private final List<Fault> armed = new CopyOnWriteArrayList<>();

    /** The faults that no close has checked yet, also those that were cleared. */
    private final Queue<Fault> unchecked = new ConcurrentLinkedQueue<>();

    private final Set<EngineLog> openClients = ConcurrentHashMap.newKeySet();

    void arm(Fault fault) {
        unchecked.add(fault);
        armed.add(fault);
    }

    void opened(EngineLog client) {
        openClients.add(client);
    }

    /** Warns once of each fault that has never fired, unless another client could still trigger it. */
    void closed(EngineLog client) {
        openClients.remove(client);
        if (openClients.isEmpty()) {
            warnOfUnfired();
        }
    }

    void warnOfUnfired() {
        for (Fault fault = unchecked.poll(); fault != null; fault = unchecked.poll()) {
            if (fault.fired() == 0) {
                LOG.warn("{}", fault.neverFired());
            }
        }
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
        return get(call, work, _ -> {});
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

    /** Applies the faults that reject one record. They fire when it is produced, as the log's own checks do. */
    void check(Invocation append) {
        apply(striking(append, fault -> !fault.point().afterEffect() && fault.rejectsOneRecord()));
    }

    void before(Invocation call) {
        apply(striking(call, fault -> !fault.point().afterEffect() && !fault.rejectsOneRecord()));
    }

    void after(Invocation call) {
        apply(striking(call, fault -> fault.point().afterEffect()));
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
        List<Fault> striking = striking(call, fault -> fault.point().afterEffect());
        return CompletableFuture.allOf(striking.stream().map(Fault::released).toArray(CompletableFuture<?>[]::new))
                .thenApply(_ -> failureOf(striking));
    }

    private static Optional<RuntimeException> failureOf(List<Fault> faults) {
        try {
            faults.forEach(Fault::act);
            return Optional.empty();
        } catch (RuntimeException failure) {
            return Optional.of(failure);
        }
    }

    private List<Fault> striking(Invocation call, Predicate<Fault> isDue) {
        armed.forEach(fault -> fault.see(call));
        List<Fault> striking = new ArrayList<>();
        for (Fault fault : armed) {
            if (fault.point().isAt(call, fault) && isDue.test(fault) && fault.strikes()) {
                striking.add(fault);
                if (fault.fails()) {
                    break;
                }
            }
        }
        return striking;
    }

    /** Describes the append of a record, with the faults whose record filter matches it. */
    Invocation append(
            String transactionalId,
            TopicPartition partition,
            long timestamp,
            byte @Nullable [] key,
            byte @Nullable [] value,
            Header[] headers) {
        Set<Fault> about = new HashSet<>();
        if (timestamp >= 0 && armed.stream().anyMatch(fault -> fault.point().record() != null)) {
            var record = new ProducerRecord<byte[], byte[]>(
                    partition.topic(), partition.partition(), timestamp, key, value, new RecordHeaders(headers));
            armed.stream()
                    .filter(fault -> fault.point().isAbout(transactionalId, record))
                    .forEach(about::add);
        }
        return new Invocation(LogCall.APPEND, transactionalId, Set.of(partition.topic()), about);
    }
}
