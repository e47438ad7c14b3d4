package io.streamwright.log.kafka.faults;

import io.streamwright.log.kafka.faults.FaultDraw.Fault;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.common.errors.SslAuthenticationException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.jspecify.annotations.Nullable;

/** A consumer whose calls can fail. Most of all, a poll fails after it has taken records, since an idle consumer hides a loss. */
final class FaultyConsumer extends FaultyClient {
    private static final double CHANCE_WITH_RECORDS = 0.2;

    FaultyConsumer(Consumer<?, ?> consumer, String role, FaultDraw draw) {
        super(consumer, role, draw);
    }

    @Override
    @Nullable
    Object handle(Call call) throws Throwable {
        Object result = callOrThrow(call, CHANCE, failuresOf(call.name()));
        if (result instanceof ConsumerRecords<?, ?> records && !records.isEmpty()) {
            Optional<Fault> fault = draw.next(role + ".poll with records", CHANCE_WITH_RECORDS);
            if (fault.isPresent()) {
                throw fault.get().strike(true, fault.get().oneOf(List.of(refusedLogin(), unexpected(), unexpected())));
            }
        }
        return result;
    }

    private static List<RuntimeException> failuresOf(String method) {
        return switch (method) {
            case "poll" ->
                List.of(
                        refusedLogin(),
                        new SslAuthenticationException("injected: the handshake failed"),
                        new TopicAuthorizationException(Set.of("injected")),
                        new IllegalStateException("injected: an unexpected error code in a fetch"),
                        unexpected());
            case "position", "beginningOffsets", "endOffsets" -> List.of(timeout(), refusedLogin(), unexpected());
            // These only read a field or set a flag.
            case "metrics", "wakeup", "groupMetadata", "assignment", "paused" -> List.of();
            default -> List.of(unexpected());
        };
    }
}
