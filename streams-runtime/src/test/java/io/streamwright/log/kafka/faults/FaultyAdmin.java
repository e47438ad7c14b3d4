package io.streamwright.log.kafka.faults;

import io.streamwright.log.kafka.faults.FaultDraw.Fault;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.errors.UnknownServerException;
import org.apache.kafka.common.internals.KafkaFutureImpl;
import org.jspecify.annotations.Nullable;

/** An admin client whose futures can fail, all of a call or some of them, without a request or after its response. */
final class FaultyAdmin extends FaultyClient {
    private final Admin closed;

    /** @param closed from {@link #closedClient} */
    FaultyAdmin(Admin admin, Admin closed, FaultDraw draw) {
        super(admin, "admin", draw);
        this.closed = closed;
    }

    /** Returns a client that builds the result of any call, and sends nothing. Results have no public constructors. */
    static Admin closedClient(FaultyCluster cluster) {
        Admin admin = Admin.create(cluster.directSettings());
        admin.close(Duration.ZERO);
        return admin;
    }

    @Override
    @Nullable
    Object handle(Call call) throws Throwable {
        if (!call.method().getReturnType().getSimpleName().endsWith("Result")) {
            return callOrThrow(call, CHANCE, call.name().equals("close") ? List.of(unexpected()) : List.of());
        }
        // Changes are rare, and offsets decide where reading starts and ends.
        boolean isRoutine =
                call.name().matches("(describe|list).*") && !call.name().endsWith("Offsets");
        Optional<Fault> drawn = draw.next(role + "." + call.name(), isRoutine ? CHANCE : 10 * CHANCE);
        if (drawn.isEmpty()) {
            return call.make();
        }
        Fault fault = drawn.get();
        boolean isAfterEffect = fault.flip();
        RuntimeException failure = fault.strike(
                isAfterEffect, fault.oneOf(List.of(timeout(), refusedLogin(), new UnknownServerException("injected"))));
        Object result = Objects.requireNonNull(
                (isAfterEffect ? call : new Call(closed, call.method(), call.arguments())).make());
        for (Class<?> type = result.getClass(); type != Object.class; type = type.getSuperclass()) {
            for (Field field : type.getDeclaredFields()) {
                if (!Modifier.isStatic(field.getModifiers())) {
                    field.setAccessible(true);
                    field.set(result, failing(field.get(result), failure, fault, isAfterEffect));
                }
            }
        }
        return result;
    }

    private static @Nullable Object failing(
            @Nullable Object part, RuntimeException failure, Fault fault, boolean sparesSome) {
        if (part instanceof KafkaFuture<?> future) {
            var failed = new KafkaFutureImpl<>();
            var _ = future.whenComplete((value, realFailure) -> failed.completeExceptionally(failure));
            return failed;
        }
        if (part instanceof Map<?, ?> byKey) {
            Map<Object, Object> changed = new HashMap<>();
            byKey.forEach((key, value) -> changed.put(
                    key,
                    sparesSome && !changed.isEmpty() && fault.flip() ? value : failing(value, failure, fault, false)));
            return changed;
        }
        return part;
    }
}
