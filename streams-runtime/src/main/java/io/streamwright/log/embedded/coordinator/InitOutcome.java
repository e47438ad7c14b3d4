package io.streamwright.log.embedded.coordinator;

import io.streamwright.log.embedded.protocol.ProducerIdentity;
import org.jspecify.annotations.Nullable;

/** The coordinator's response to a request to open a transactional id. */
public sealed interface InitOutcome {

    <R extends @Nullable Object> R match(Cases<R> cases);

    /** The client now owns the id, under an identity that no other client has had. */
    record Opened(ProducerIdentity producer) implements InitOutcome {
        @Override
        public <R extends @Nullable Object> R match(Cases<R> cases) {
            return cases.opened(this);
        }
    }

    /** The id's last transaction is still completing (Kafka's {@code CONCURRENT_TRANSACTIONS}): retry afterwards. */
    record TryLater(TransactionState state) implements InitOutcome {
        @Override
        public <R extends @Nullable Object> R match(Cases<R> cases) {
            return cases.tryLater(this);
        }
    }

    /** The claimed identity was fenced by a newer producer, or was never assigned. */
    record Fenced(ProducerIdentity claimed) implements InitOutcome {
        @Override
        public <R extends @Nullable Object> R match(Cases<R> cases) {
            return cases.fenced(this);
        }
    }

    /** The requested transaction timeout is not between 1 and {@code maxTimeoutMs}. */
    record InvalidTimeout(long timeoutMs, long maxTimeoutMs) implements InitOutcome {
        @Override
        public <R extends @Nullable Object> R match(Cases<R> cases) {
            return cases.invalidTimeout(this);
        }
    }

    /** A visitor with one method per subtype. */
    interface Cases<R extends @Nullable Object> {
        R opened(Opened outcome);

        R tryLater(TryLater outcome);

        R fenced(Fenced outcome);

        R invalidTimeout(InvalidTimeout outcome);
    }
}
