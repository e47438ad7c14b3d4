package io.streamwright.testing.oracle;

import com.google.common.collect.ImmutableMultiset;
import com.google.common.collect.Maps;
import com.google.common.collect.Multiset;
import com.google.common.collect.Multisets;
import io.streamwright.kstream.AsyncCall;
import io.streamwright.log.simulated.Timeline;
import io.streamwright.runtime.Violation;
import java.net.ConnectException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** The service behind the generated calls. It echoes each request after a random time, and checks keys and concurrency. */
final class Service {
    static final String UNIQUE_KEYS = "no two calls share an idempotency key";
    static final String STABLE_KEYS = "a call keeps its idempotency key";
    static final String CONCURRENCY = "an instance keeps to the concurrency of an operator";
    static final String SHARED_FUTURES = "no rewind or hand-over cancels a future";

    /** Longer than the idle time, and than the timeout that some operators have. */
    static final long SLOW_MS = 1_500;

    private final Map<String, Endpoint> endpoints = new TreeMap<>();

    private Dice dice;
    private Timeline timeline;
    private Supplier<Object> callingProcess;

    /** Kept for {@link #check}, because a task would catch it. */
    private Violation violation;

    /** Returns the endpoint of an operator, which is the same in each version of a topology. */
    Endpoint endpoint(String name, int concurrency) {
        return endpoints.computeIfAbsent(name, any -> new Endpoint(name, concurrency));
    }

    /** Forgets the previous run. */
    void begin(Dice newDice, Timeline newTimeline, Supplier<Object> newCallingProcess) {
        dice = newDice;
        timeline = newTimeline;
        callingProcess = newCallingProcess;
        endpoints.values().forEach(Endpoint::clear);
        endpoints.values().forEach(endpoint -> endpoint.everByKey.clear());
    }

    /** Returns an action after which the requests that arrive from now on may come again under other keys. */
    Runnable backUp() {
        Map<Endpoint, Map<String, String>> keys =
                Maps.toMap(endpoints.values(), endpoint -> Map.copyOf(endpoint.byKey));
        return () -> keys.forEach((endpoint, known) -> {
            endpoint.clear();
            endpoint.byKey.putAll(known);
        });
    }

    void check() {
        if (violation != null) {
            throw violation;
        }
    }

    /** Checks that each expected request came under exactly one key. */
    void checkEnd() {
        check();
        for (Endpoint endpoint : endpoints.values()) {
            Multiset<String> keyed = ImmutableMultiset.copyOf(endpoint.byKey.values());
            require(UNIQUE_KEYS, endpoint.name + " lacks keys for ", Multisets.difference(endpoint.expected, keyed));
            require(
                    STABLE_KEYS,
                    endpoint.name + " got further keys for ",
                    Multisets.difference(keyed, endpoint.expected));
        }
    }

    private static void require(String property, String what, Multiset<String> offending) {
        if (!offending.isEmpty()) {
            throw new Violation(property, what + offending);
        }
    }

    /** The part of the service that one operator calls. Ticks are answered at once, and not counted. */
    final class Endpoint {
        private final String name;
        private final int concurrency;
        private final Map<String, String> byKey = new HashMap<>();
        /** Also has the keys of the calls that a restore has superseded. */
        private final Map<String, String> everByKey = new HashMap<>();

        private final Map<Object, List<CompletableFuture<?>>> inFlight = new HashMap<>();
        private final Map<String, CompletableFuture<String>> shared = new HashMap<>();

        private Multiset<String> expected = ImmutableMultiset.of();

        private Endpoint(String name, int concurrency) {
            this.name = name;
            this.concurrency = concurrency;
        }

        private void clear() {
            byKey.clear();
            inFlight.clear();
            shared.clear();
        }

        void expectKeysFor(List<String> requests) {
            expected = ImmutableMultiset.copyOf(requests);
        }

        /** Records the key of a request, and returns the request. */
        String charge(String request, AsyncCall<?, ?> call) {
            if (Workload.isTick(request)) {
                return request;
            }
            byKey.put(call.idempotencyKey(), request.strip());
            String earlier = everByKey.put(call.idempotencyKey(), request.strip());
            if (earlier != null && !earlier.equals(request.strip())) {
                violation =
                        new Violation(UNIQUE_KEYS, name + " got one key for " + earlier + " and " + request.strip());
            }
            return request;
        }

        CompletableFuture<String> call(String request) {
            return respond(request, Workload.isTick(request), true);
        }

        CompletableFuture<List<String>> callBatch(List<String> requests) {
            return respond(requests, requests.stream().allMatch(Workload::isTick), true);
        }

        /** Returns the same future for all equal requests. */
        CompletableFuture<String> lookUp(String request) {
            CompletableFuture<String> response =
                    shared.computeIfAbsent(request, any -> respond(request, Workload.isTick(request), false));
            if (response.isCancelled()) {
                violation = new Violation(SHARED_FUTURES, name + " has lost its future for " + request.strip());
            }
            return response;
        }

        private <T> CompletableFuture<T> respond(T result, boolean atOnce, boolean mayFail) {
            var response = new CompletableFuture<T>();
            List<CompletableFuture<?>> open = inFlight.computeIfAbsent(callingProcess.get(), any -> new ArrayList<>());
            open.removeIf(CompletableFuture::isDone);
            open.add(response);
            if (open.size() > concurrency) {
                violation = new Violation(CONCURRENCY, name + " has " + open.size() + " calls in flight");
            }
            if (atOnce || !dice.oneIn(3)) {
                response.complete(result);
            } else if (mayFail && dice.oneIn(8)) {
                timeline.after(50, () -> response.completeExceptionally(new ConnectException()));
            } else {
                timeline.after(dice.oneIn(12) ? SLOW_MS : dice.between(1, 100), () -> response.complete(result));
            }
            return response;
        }
    }
}
