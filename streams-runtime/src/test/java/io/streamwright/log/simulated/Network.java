package io.streamwright.log.simulated;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicPartition;

/** Decides how long the requests of producers take, and which of them fail. */
public final class Network {
    /** Most messages arrive within the step in which they are sent, which keeps a simulation short. */
    private static final int ONE_SLOW_MESSAGE_IN = 8;

    private static final long MAX_LATENCY_MS = 100;

    private final SplittableRandom random;
    private final Map<Request, Deque<Function<Sent, Fault>>> planned = new EnumMap<>(Request.class);

    public enum Request {
        OPEN,
        SETTLE,
        PRODUCE,
        OFFSETS,
        COMMIT,
        ABORT
    }

    /** A producer repeats lost records and offsets by itself. The loss of any other message ends its call with a timeout. */
    public enum Loss {
        NOTHING,
        REQUEST,
        RESPONSE
    }

    /** What happens to one request. Calls that block are not delayed. */
    public record Fault(Loss loss, long requestDelayMs, long responseDelayMs) {
        public static final Fault NONE = new Fault(Loss.NOTHING, 0, 0);
    }

    /** A request that is under way, with the partitions that its transaction has so far. */
    public record Sent(SimulatedClient client, List<TopicPartition> partitions) {}

    Network(SplittableRandom random) {
        this.random = random;
    }

    /** Calls a function with the next request of a kind. */
    public void onNext(Request kind, Function<Sent, Fault> fault) {
        planned.computeIfAbsent(kind, any -> new ArrayDeque<>()).add(fault);
    }

    /** Forgets the faults that no request has met. */
    public void dropFaults() {
        planned.clear();
    }

    Fault send(Request kind, Supplier<Sent> request) {
        Deque<Function<Sent, Fault>> faults = planned.get(kind);
        return faults == null || faults.isEmpty() ? Fault.NONE : faults.remove().apply(request.get());
    }

    long latencyMs() {
        return random.nextInt(ONE_SLOW_MESSAGE_IN) == 0 ? slowLatencyMs() : 0;
    }

    long slowLatencyMs() {
        return 1 + random.nextLong(MAX_LATENCY_MS);
    }
}
