package io.streamwright.log.simulated;

import io.streamwright.log.simulated.Network.Fault;
import io.streamwright.log.simulated.Network.Loss;
import io.streamwright.log.simulated.Network.Request;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.TimeoutException;

/** One call of a producer, on its way to the brokers and back. A request that was sent arrives even if its client has died. */
final class Call {
    private static final long RETRY_MS = 50;
    private static final long TIMEOUT_MS = 300;

    final CompletableFuture<Void> reply = new CompletableFuture<>();

    private final Request kind;
    private final Transaction transaction;
    private final BooleanSupplier atBrokers;

    private Stage stage = Stage.UNSENT;
    private Fault fault = Fault.NONE;
    private KafkaException failure;
    private long dueMs;

    private enum Stage {
        UNSENT,
        REQUEST,
        RESPONSE
    }

    /** Creates a call. {@code atBrokers} returns false if the producer must repeat the request, and throws if it fails. */
    Call(Request kind, Transaction transaction, BooleanSupplier atBrokers) {
        this.kind = kind;
        this.transaction = transaction;
        this.atBrokers = atBrokers;
    }

    boolean isOnItsWay() {
        return stage == Stage.REQUEST;
    }

    /** Takes the call one stage further if that is due, and returns whether it was. */
    boolean step(Network network, long nowMs) {
        SimulatedClient client = transaction.client();
        if (nowMs < dueMs || !(isOnItsWay() || client.isRunning())) {
            return false;
        }
        switch (stage) {
            case UNSENT -> {
                stage = Stage.REQUEST;
                fault = network.send(kind, () -> new Network.Sent(client, transaction.partitions()));
                dueMs = nowMs + network.latencyMs() + fault.requestDelayMs();
            }
            case REQUEST -> arrive(network, nowMs);
            case RESPONSE -> {
                if (failure == null) {
                    reply.complete(null);
                } else {
                    reply.completeExceptionally(failure);
                }
            }
        }
        return true;
    }

    private void arrive(Network network, long nowMs) {
        boolean isDone = true;
        try {
            isDone = fault.loss() != Loss.REQUEST && atBrokers.getAsBoolean();
        } catch (KafkaException e) {
            failure = e;
        }
        dueMs = nowMs + fault.responseDelayMs();
        if (fault.loss() != Loss.NOTHING && (kind == Request.COMMIT || kind == Request.ABORT)) {
            failure = new TimeoutException("no response to " + kind);
            stage = Stage.RESPONSE;
            dueMs += TIMEOUT_MS;
        } else if (isDone) {
            stage = Stage.RESPONSE;
            dueMs += network.latencyMs();
        } else {
            stage = Stage.UNSENT;
            dueMs += RETRY_MS;
        }
    }
}
