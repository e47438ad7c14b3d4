package io.streamwright.task.fault;

import io.streamwright.StreamsConfig;
import io.streamwright.errors.DefaultProductionExceptionHandler;
import io.streamwright.errors.LogAndContinueProcessingExceptionHandler;
import io.streamwright.errors.LogAndContinueProductionExceptionHandler;
import io.streamwright.errors.LogAndFailProcessingExceptionHandler;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Which skips undo all that their record has done.
 *
 * <p><b>Rule: by default, a record that a dead letter keeps leaves nothing else.</b> Any other record keeps the effects of its other steps,
 * since one of those may be the branch that archives it.
 */
public enum SkipScope {
    /** No skip does, so a task prepares none of its records for an undo. */
    STEP,
    /** The skips for which the handler has returned a dead letter. */
    KEPT_RECORD,
    /** Every skip. */
    RECORD;

    private static final Set<Class<?>> FAILING =
            Set.of(LogAndFailProcessingExceptionHandler.class, DefaultProductionExceptionHandler.class);
    private static final Set<Class<?>> CONTINUING =
            Set.of(LogAndContinueProcessingExceptionHandler.class, LogAndContinueProductionExceptionHandler.class);

    /** Returns the scope that the settings choose, or else the default for their handlers. */
    @SuppressWarnings("deprecation") // the older name still applies
    public static SkipScope of(StreamsConfig config) {
        if (config.getString(StreamsConfig.ERRORS_SKIP_SCOPE_CONFIG) != null) {
            return config.skipsWholeRecords() ? RECORD : STEP;
        }
        boolean hasTopic = config.deadLetterQueueTopic() != null;
        return Stream.of(
                                StreamsConfig.PROCESSING_EXCEPTION_HANDLER_CLASS_CONFIG,
                                StreamsConfig.PRODUCTION_EXCEPTION_HANDLER_CLASS_CONFIG,
                                StreamsConfig.DEFAULT_PRODUCTION_EXCEPTION_HANDLER_CLASS_CONFIG)
                        .map(config.values()::get)
                        .anyMatch(handler -> maySkipWithDeadLetter(handler, hasTopic))
                ? KEPT_RECORD
                : STEP;
    }

    private static boolean maySkipWithDeadLetter(Object handler, boolean hasTopic) {
        Class<?> type = handler instanceof Class<?> named ? named : handler.getClass();
        return !FAILING.contains(type) && (hasTopic || !CONTINUING.contains(type));
    }

    /** Returns whether a skip should undo its record. */
    public boolean covers(Skip skip) {
        return switch (this) {
            case STEP -> false;
            case KEPT_RECORD -> !skip.deadLetters().isEmpty();
            case RECORD -> true;
        };
    }
}
