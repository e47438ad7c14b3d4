package io.streamwright.loop;

import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;

/**
 * A bounded queue through which other threads send immutable messages to an event loop.
 *
 * <p>Thread-safe, but only the owning loop may call {@link #drain}.
 */
public final class Mailbox<M> {
    private final BlockingQueue<M> messages;
    private final Runnable wakeup;

    /**
     * Creates an empty mailbox.
     *
     * @param capacity the maximum number of queued messages; senders must keep fewer requests in flight
     * @param wakeup wakes the loop; called on the posting thread after each post
     */
    public Mailbox(int capacity, Runnable wakeup) {
        this.messages = new ArrayBlockingQueue<>(capacity);
        this.wakeup = wakeup;
    }

    /**
     * Enqueues a message and wakes the loop.
     *
     * @throws RejectedExecutionException if the mailbox is full, which the senders' limits should prevent
     */
    public void post(M message) {
        if (!messages.offer(message)) {
            throw new RejectedExecutionException("mailbox is full, " + messages.size() + " messages wait");
        }
        wakeup.run();
    }

    public boolean isEmpty() {
        return messages.isEmpty();
    }

    /**
     * Passes all queued messages to the handler, oldest first, and returns whether there were any. Only the receiving
     * loop may call this.
     */
    public boolean drain(Consumer<? super M> handler) {
        boolean any = false;
        for (M message = messages.poll(); message != null; message = messages.poll()) {
            handler.accept(message);
            any = true;
        }
        return any;
    }
}
