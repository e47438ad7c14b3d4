package io.streamwright.log.kafka.faults;

import io.streamwright.log.kafka.faults.FaultDraw.Fault;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.errors.TimeoutException;
import org.jspecify.annotations.Nullable;

/** Passes calls to a real client of Kafka, and lets some of them throw, before or after their effect. As thread-safe as the client. */
abstract class FaultyClient implements InvocationHandler {
    /** The chance that the first call of a kind in a round fails. */
    static final double CHANCE = 0.015;

    final FaultDraw draw;
    final String role;
    private final Object client;

    FaultyClient(Object client, String role, FaultDraw draw) {
        this.client = client;
        this.role = role;
        this.draw = draw;
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // a proxy equals only itself
    public final @Nullable Object invoke(Object proxy, Method method, Object[] arguments) throws Throwable {
        return switch (method.getName()) {
            case "equals" -> proxy == arguments[0];
            case "hashCode", "toString" -> method.invoke(client, arguments);
            default -> handle(new Call(client, method, arguments));
        };
    }

    abstract @Nullable Object handle(Call call) throws Throwable;

    /** Makes a call, which may fail with one of the exceptions. Kafka's clients release their resources even if {@code close} throws. */
    final @Nullable Object callOrThrow(Call call, double chance, List<RuntimeException> failures) throws Throwable {
        Optional<Fault> fault = draw.next(role + "." + call.name(), failures.isEmpty() ? 0 : chance);
        if (fault.isEmpty()) {
            return call.make();
        }
        boolean isAfterEffect = fault.get().flip() || call.name().equals("close");
        RuntimeException failure = fault.get().oneOf(failures);
        if (isAfterEffect) {
            call.make();
            tookEffect(call, failure);
        }
        throw fault.get().strike(isAfterEffect, failure);
    }

    /** Learns that a call is about to throw although it has succeeded. */
    void tookEffect(Call call, RuntimeException failure) {}

    static RuntimeException refusedLogin() {
        return new SaslAuthenticationException("injected: authentication failed");
    }

    static RuntimeException timeout() {
        return new TimeoutException("injected: timed out");
    }

    static RuntimeException unexpected() {
        return new KafkaException("injected: an unexpected error");
    }

    /** One call of a client's method. */
    @SuppressWarnings("ArrayRecordComponent") // as a proxy gets them
    record Call(Object target, Method method, Object[] arguments) {
        String name() {
            return method.getName();
        }

        @Nullable
        Object make() throws Throwable {
            try {
                return method.invoke(target, arguments);
            } catch (InvocationTargetException failure) {
                throw failure.getCause();
            }
        }
    }
}
