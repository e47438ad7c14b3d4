package io.streamwright.kstream;

/** Determines when a windowed aggregation emits its results (KIP-825). */
public interface EmitStrategy {

    /** The available emit strategies. */
    enum StrategyType {
        /** Each time that a window changes. */
        ON_WINDOW_UPDATE,
        /** Once per window, when it closes. */
        ON_WINDOW_CLOSE;

        /** Returns the strategy of a type. */
        public static EmitStrategy forType(StrategyType type) {
            return () -> type;
        }
    }

    /** Returns the type of this strategy. */
    StrategyType type();

    /**
     * Emits only the final result of a window, once stream time has passed its end plus the grace period. Caching has
     * no effect on this strategy.
     */
    static EmitStrategy onWindowClose() {
        return StrategyType.forType(StrategyType.ON_WINDOW_CLOSE);
    }

    /** Emits every update of a window or, with caching, one update per window and transaction. */
    static EmitStrategy onWindowUpdate() {
        return StrategyType.forType(StrategyType.ON_WINDOW_UPDATE);
    }
}
