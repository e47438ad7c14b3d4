package io.streamwright.log.kafka;

import com.google.common.collect.ConcurrentHashMultiset;
import com.google.common.collect.Multiset;
import com.google.common.reflect.AbstractInvocationHandler;
import com.google.common.reflect.Reflection;
import io.streamwright.loop.Clock;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntConsumer;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.KafkaFuture;
import org.jspecify.annotations.Nullable;

/**
 * Makes several admin clients act as one, so that the requests of different threads do not wait for each other.
 *
 * <p>An admin client sends one request at a time to a broker. Over a long distance that is a few in a second, which an instance's
 * periodic checks alone take up. So the pool's size follows the time of its fastest call, and a nearby cluster gets one client.
 * <b>Each call goes to the first of the clients for which the fewest other threads wait.</b>
 *
 * <p>Thread-safe: one lock, which is not held during calls.
 */
final class AdminPool extends AbstractInvocationHandler {
    static final int MAX_FURTHER_CLIENTS = 7;

    /** The length of a round trip that adds one client. */
    private static final long MS_PER_CLIENT = 40;

    /** The first calls also wait for the connection, and for classes to load. */
    private static final int CALLS_TO_MEASURE = 5;

    /** The results of calls have no common type. Each has one of these methods for the future of the whole call. */
    private static final Set<String> COMPLETIONS = Set.of("all", "allTopicNames", "names", "nodes");

    private final Admin first;
    private final IntConsumer grow;
    private final Clock clock;

    private final List<Member> members = new ArrayList<>();
    private long measuredCalls;
    private long fastestMs;

    /**
     * Creates a pool of one client.
     *
     * @param grow is asked at most once to {@link #add} a number of clients; it must not block
     */
    AdminPool(Admin first, IntConsumer grow, Clock clock) {
        this.first = first;
        this.grow = grow;
        this.clock = clock;
        add(first);
    }

    /** Adds a client, which the caller closes. */
    synchronized void add(Admin admin) {
        members.add(new Member(admin, ConcurrentHashMultiset.create()));
    }

    /** Returns the pool as one client. Its metrics and its instance id are those of the first. */
    Admin asClient() {
        return Reflection.newProxy(Admin.class, this);
    }

    /** Returns the time of the fastest call; 0 before the first. */
    synchronized long roundTripMs() {
        return fastestMs;
    }

    /** Returns the client that would get a pool's next call. Any other client is returned as it is. */
    static Admin unwrap(Admin admin) {
        return poolOf(admin).map(pool -> pool.leastBusy().admin()).orElse(admin);
    }

    /** Returns all clients of a pool, or any other client alone. */
    static List<Admin> clientsOf(Admin admin) {
        return poolOf(admin).map(AdminPool::clients).orElse(List.of(admin));
    }

    private static Optional<AdminPool> poolOf(Admin admin) {
        return Proxy.isProxyClass(admin.getClass()) && Proxy.getInvocationHandler(admin) instanceof AdminPool pool
                ? Optional.of(pool)
                : Optional.empty();
    }

    private synchronized List<Admin> clients() {
        return members.stream().map(Member::admin).toList();
    }

    private synchronized Member leastBusy() {
        return members.stream()
                .min(Comparator.comparingInt(Member::callsOfOthers))
                .orElseThrow();
    }

    @Override
    protected @Nullable Object handleInvocation(Object proxy, Method method, @Nullable Object[] arguments)
            throws Throwable {
        if (method.isDefault()) {
            return InvocationHandler.invokeDefault(proxy, method, arguments);
        }
        try {
            return method.getReturnType().getSimpleName().endsWith("Result")
                    ? send(method, arguments)
                    : method.invoke(first, arguments);
        } catch (InvocationTargetException failure) {
            throw failure.getTargetException();
        }
    }

    private Object send(Method method, @Nullable Object[] arguments) throws ReflectiveOperationException {
        Thread caller = Thread.currentThread();
        long startMs = clock.monotonicMs();
        Member member = reserve();
        KafkaFuture<?> end = KafkaFuture.allOf();
        try {
            Object result = method.invoke(member.admin(), arguments);
            for (Method accessor : method.getReturnType().getMethods()) {
                if (COMPLETIONS.contains(accessor.getName()) && accessor.invoke(result) instanceof KafkaFuture<?> all) {
                    end = all;
                }
            }
            return result;
        } finally {
            boolean isRequest = !end.isDone(); // a call about nothing sends none
            var _ = end.whenComplete((_, failure) -> {
                member.pending().remove(caller);
                if (isRequest && failure == null) {
                    respondedAfter(clock.monotonicMs() - startMs);
                }
            });
        }
    }

    /** Counts the call at once, so that threads which call together choose different clients. */
    private synchronized Member reserve() {
        Member member = leastBusy();
        member.pending().add(Thread.currentThread());
        return member;
    }

    private synchronized void respondedAfter(long waitedMs) {
        fastestMs = measuredCalls == 0 ? waitedMs : Math.min(fastestMs, waitedMs);
        if (++measuredCalls == CALLS_TO_MEASURE && fastestMs >= MS_PER_CLIENT) {
            grow.accept((int) Math.min(MAX_FURTHER_CLIENTS, fastestMs / MS_PER_CLIENT));
        }
    }

    /** A client, with the caller of each pending call. */
    private record Member(Admin admin, Multiset<Thread> pending) {
        /** A caller may see its result before the call is counted as complete, and should keep the client that knows its leaders. */
        int callsOfOthers() {
            return pending.size() - pending.count(Thread.currentThread());
        }
    }
}
