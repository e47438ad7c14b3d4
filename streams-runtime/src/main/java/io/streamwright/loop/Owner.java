package io.streamwright.loop;

import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Checks that an object is confined to one thread.
 *
 * <p>Thread-safe. The first thread to check becomes the owner, until it releases ownership.
 */
public final class Owner {
    private static final ScopedValue<Boolean> WAIVED = ScopedValue.newInstance();
    private static final ScopedValue<Thread> REPRESENTED = ScopedValue.newInstance();

    private final String what;
    private final boolean isChecked;
    private final AtomicReference<@Nullable Thread> thread = new AtomicReference<>();

    /**
     * Creates a check that an object is used by only one thread.
     *
     * @param what names the object in error messages
     */
    public Owner(String what) {
        this(what, !isWaived());
    }

    private Owner(String what, boolean isChecked) {
        this.what = what;
        this.isChecked = isChecked;
    }

    /**
     * Returns a thread confinement check that accepts every thread, for an object whose callers serialize access
     * themselves.
     *
     * @param what names the object
     */
    public static Owner ofWhoeverHolds(String what) {
        return new Owner(what, false);
    }

    /** Runs a call. If {@code waives} is set, the objects that it creates accept every thread, as with {@link #ofWhoeverHolds}. */
    public static <T> T waiving(boolean waives, Supplier<T> call) {
        return ScopedValue.where(WAIVED, waives).call(call::get);
    }

    /** Runs a call that counts as made by another thread. The caller must keep that thread away from the objects that it uses. */
    public static <T> T onBehalfOf(Thread represented, Supplier<T> call) {
        return ScopedValue.where(REPRESENTED, represented).call(call::get);
    }

    /** Returns the calling thread, or the one {@link #onBehalfOf on whose behalf} it works. */
    public static Thread caller() {
        return REPRESENTED.orElse(Thread.currentThread());
    }

    /** Returns whether a thread is the {@link #caller}. */
    public static boolean isCaller(@Nullable Thread thread) {
        return thread == Thread.currentThread() || thread == caller();
    }

    /** Returns whether an object that is created now accepts every thread. */
    public static boolean isWaived() {
        return WAIVED.orElse(false);
    }

    /**
     * Checks that the guarded object is confined to the calling thread. If it has no thread yet, confines it to this
     * one.
     *
     * @throws IllegalStateException if it is confined to another thread
     */
    public void check() {
        if (!isChecked || isCaller(thread.get())) {
            return;
        }
        Thread current = caller();
        Thread owner = thread.compareAndExchange(null, current);
        if (owner != null) {
            throw new IllegalStateException(
                    what + " belongs to thread " + owner.getName() + " and was touched by " + current.getName());
        }
    }

    /**
     * Ends the guarded object's confinement to the calling thread, so that another thread can use it. Throws if it is
     * confined to a different thread.
     */
    public void release() {
        check();
        reset();
    }

    /** Ends the confinement from any thread. The caller must know that the owner has finished with the object. */
    public void reset() {
        thread.set(null);
    }

    /**
     * Returns whether the guarded object is confined to a thread other than the calling one, so that {@link #check}
     * would throw.
     */
    public boolean isAnotherThread() {
        Thread owner = thread.get();
        return owner != null && !isCaller(owner);
    }

    /** Returns whether the guarded object is confined to a thread with this name. */
    public boolean isThread(String name) {
        Thread owner = thread.get();
        return owner != null && owner.getName().equals(name);
    }
}
