package io.streamwright.processor.api;

import io.streamwright.settings.Strictness;
import org.jspecify.annotations.Nullable;

/**
 * A base class for processors that stores the context passed to {@code init}.
 *
 * <p>Used only on the task's worker thread.
 */
public abstract class ContextualFixedKeyProcessor<
                KIn extends @Nullable Object, VIn extends @Nullable Object, VOut extends @Nullable Object>
        implements FixedKeyProcessor<KIn, VIn, VOut> {

    private @Nullable FixedKeyProcessorContext<KIn, VOut> context;

    /** Constructor for subclasses. */
    protected ContextualFixedKeyProcessor() {}

    /** Stores the context. An overriding method must call {@code super.init(context)} first. */
    @Override
    public void init(FixedKeyProcessorContext<KIn, VOut> context) {
        this.context = context;
    }

    /**
     * Returns the context.
     *
     * @throws IllegalStateException before {@link #init}
     */
    @SuppressWarnings("NullAway") // null before init() in Kafka Streams
    protected final FixedKeyProcessorContext<KIn, VOut> context() {
        FixedKeyProcessorContext<KIn, VOut> initialized = context;
        if (initialized == null) {
            Strictness.byDefault()
                    .reject(
                            new IllegalStateException(
                                    getClass().getName()
                                            + " has no context before init(): use it there or later, and call super.init(context) if you override it"));
        }
        return initialized;
    }
}
