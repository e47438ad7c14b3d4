package io.streamwright.log.client;

import io.streamwright.log.TopicSpec;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** What a static member needs to watch the other members of its group. Thread-safe; only {@link #connect} blocks. */
public interface Peers {
    /** Asks the coordinator whether the group has another static member. */
    CompletableFuture<Boolean> exist();

    /**
     * Opens a topic at its end, after creating it if necessary.
     *
     * @throws org.apache.kafka.common.errors.TopicAuthorizationException if it may not be created, read or written
     */
    Channel connect(TopicSpec topic);

    /**
     * Removes an instance from the group, unless it has rejoined under another member id, and joins the resulting
     * rebalance at once. The future tells whether it was this call that removed it.
     */
    CompletableFuture<Boolean> remove(String instanceId, String memberId);

    /** Sends a request to every broker. The result has a future for each response, by broker id. */
    CompletableFuture<Map<Integer, CompletableFuture<?>>> probeBrokers();

    /**
     * Makes this member {@linkplain GroupParticipant#lost lose} its work, and take part in no rebalance until {@link
     * #rejoin}. The group lists it until a peer removes it or its session expires.
     */
    void withdraw();

    /** Ends a withdrawal, by joining as a new member. */
    void rejoin();

    /** Carries messages to all members, including the sender, outside of transactions. Confined to one thread. */
    interface Channel extends AutoCloseable {
        /** Writes a message to every partition. Any copy may be lost. */
        void send(byte[] message);

        /** Returns the next messages, in the order of each partition. */
        List<Message> poll(Duration maxWait);

        /** Returns the longest time for which a quota has lately delayed the messages. */
        long throttleTimeMs();

        /** Waits briefly for the messages that were sent. */
        @Override
        void close();
    }

    /** One copy of a message. */
    record Message(int partition, ByteBuffer value) {}
}
