package io.streamwright.loop;

import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Checks that an object is confined to one thread.
 *
 * <p>Thread-safe. The first thread to check becomes the owner, until it releases ownership.
 */
public final class Owner {
    private final String what;
    private final boolean isChecked;
    private final AtomicReference<@Nullable Thread> thread = new AtomicReference<>();

    /** Creates a check for the object that {@code what} names in error messages. */
    public Owner(String what) {
        this(what, true);
    }

    private Owner(String what, boolean isChecked) {
        this.what = what;
        this.isChecked = isChecked;
    }

    /** Returns a check that accepts every thread, for an object whose holder serializes access itself. */
    public static Owner ofWhoeverHolds(String what) {
        return new Owner(what, false);
    }

    /**
     * Checks that the calling thread is the owner, making it the owner if there is none.
     *
     * @throws IllegalStateException if another thread is the owner
     */
    public void check() {
        Thread current = Thread.currentThread();
        if (thread.get() == current || !isChecked) {
            return;
        }
        Thread owner = thread.compareAndExchange(null, current);
        if (owner != null) {
            throw new IllegalStateException(
                    what + " belongs to thread " + owner.getName() + " and was touched by " + current.getName());
        }
    }

    /** Releases ownership so that another thread can take it. Must be called by the owner. */
    public void release() {
        check();
        thread.set(null);
    }

    /** Returns whether {@link #check} would throw. */
    public boolean isAnotherThread() {
        Thread owner = thread.get();
        return owner != null && owner != Thread.currentThread();
    }
}
