package io.streamwright.processor.api;

import io.streamwright.settings.Strictness;
import org.jspecify.annotations.Nullable;

/**
 * A base class for processors that stores the context passed to {@code init}.
 *
 * <p>Used only on the task's worker thread.
 */
public abstract class ContextualProcessor<
                KIn extends @Nullable Object,
                VIn extends @Nullable Object,
                KOut extends @Nullable Object,
                VOut extends @Nullable Object>
        implements Processor<KIn, VIn, KOut, VOut> {

    private @Nullable ProcessorContext<KOut, VOut> context;

    /** Constructor for subclasses. */
    protected ContextualProcessor() {}

    /** Stores the context. An overriding method must call {@code super.init(context)} first. */
    @Override
    public void init(ProcessorContext<KOut, VOut> context) {
        this.context = context;
    }

    /**
     * Returns the context.
     *
     * @throws IllegalStateException before {@link #init}
     */
    @SuppressWarnings("NullAway") // null before init() in Kafka Streams
    protected final ProcessorContext<KOut, VOut> context() {
        ProcessorContext<KOut, VOut> initialized = context;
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
