package io.streamwright.log.kafka.faults;

import io.streamwright.log.kafka.faults.FaultDraw.Fault;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import org.apache.kafka.clients.consumer.CommitFailedException;
import org.apache.kafka.clients.producer.Callback;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InvalidProducerEpochException;
import org.apache.kafka.common.errors.NotEnoughReplicasException;
import org.apache.kafka.common.errors.ProducerFencedException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.errors.TransactionAbortableException;
import org.apache.kafka.common.errors.UnknownServerException;
import org.jspecify.annotations.Nullable;

/**
 * A producer whose calls and callbacks can fail.
 *
 * <p>It keeps two promises of Kafka's producer: a transaction with a failed callback does not commit, and a call that has timed out can be repeated
 * for its result.
 */
final class FaultyProducer extends FaultyClient {
    private static final double CHANCE_IN_A_TRANSACTION = 0.05;
    private static final double CHANCE_OF_A_COMMIT = 0.2;

    private final Producer<byte[], byte[]> producer;
    private volatile @Nullable RuntimeException failedCallback;
    private volatile String timedOut = "";

    FaultyProducer(Producer<byte[], byte[]> producer, String role, FaultDraw draw) {
        super(producer, role, draw);
        this.producer = producer;
    }

    @Override
    @Nullable
    Object handle(Call call) throws Throwable {
        if (call.name().equals(timedOut)) {
            timedOut = "";
            return null;
        }
        if (call.name().equals("send") && call.arguments().length == 2) {
            Optional<Fault> fault = draw.next(role + ".send's callback", CHANCE);
            if (fault.isPresent()) {
                return failInCallback(call, fault.get());
            }
        }
        RuntimeException failure = failedCallback;
        if (call.name().equals("commitTransaction") && failure != null) {
            producer.flush();
            throw new KafkaException("Cannot execute transactional method because we are in an error state", failure);
        }
        if (call.name().equals("abortTransaction")) {
            failedCallback = null;
        }
        double chance = call.name().contains("Transaction") ? CHANCE_IN_A_TRANSACTION : CHANCE;
        return callOrThrow(
                call, call.name().equals("commitTransaction") ? CHANCE_OF_A_COMMIT : chance, failuresOf(call.name()));
    }

    @Override
    void tookEffect(Call call, RuntimeException failure) {
        if (failure instanceof TimeoutException && call.name().contains("Transaction")) {
            timedOut = call.name();
        }
    }

    @SuppressWarnings("unchecked") // the arguments of send
    private Future<RecordMetadata> failInCallback(Call call, Fault fault) {
        var record = (ProducerRecord<byte[], byte[]>) call.arguments()[0];
        var callback = (Callback) call.arguments()[1];
        boolean isAfterEffect = fault.flip();
        RuntimeException failure = fault.strike(
                isAfterEffect,
                fault.oneOf(List.of(
                        timeout(),
                        refusedLogin(),
                        new NotEnoughReplicasException("injected"),
                        new InvalidProducerEpochException("injected"),
                        new TransactionAbortableException("injected"),
                        new TopicAuthorizationException(Set.of(record.topic())),
                        new UnknownServerException("injected"))));
        failedCallback = failure;
        var result = new CompletableFuture<RecordMetadata>();
        Runnable report = () -> {
            var partition = new TopicPartition(record.topic(), record.partition());
            callback.onCompletion(new RecordMetadata(partition, -1, -1, -1, -1, -1), failure);
            result.completeExceptionally(failure);
        };
        if (isAfterEffect) {
            var _ = producer.send(record, (written, realFailure) -> report.run());
        } else {
            report.run();
        }
        return result;
    }

    private static List<RuntimeException> failuresOf(String method) {
        RuntimeException fenced = new ProducerFencedException("injected");
        return switch (method) {
            case "initTransactions", "partitionsFor" -> List.of(timeout(), refusedLogin(), unexpected());
            case "beginTransaction" -> List.of(fenced, unexpected());
            case "send" -> List.of(refusedLogin(), unexpected());
            case "sendOffsetsToTransaction" ->
                List.of(timeout(), refusedLogin(), fenced, new CommitFailedException("injected"), unexpected());
            case "commitTransaction", "abortTransaction" ->
                List.of(timeout(), refusedLogin(), fenced, new InvalidProducerEpochException("injected"), unexpected());
            case "metrics" -> List.of(); // only reads a field
            default -> List.of(unexpected());
        };
    }
}
