package io.streamwright;

import static org.apache.kafka.common.config.ConfigDef.Importance.HIGH;
import static org.apache.kafka.common.config.ConfigDef.Importance.MEDIUM;
import static org.apache.kafka.common.config.ConfigDef.Type.CLASS;
import static org.apache.kafka.common.config.ConfigDef.Type.STRING;

import io.streamwright.Setting.Values;
import io.streamwright.errors.CategoryTransactionErrorHandler;
import io.streamwright.errors.DefaultProductionExceptionHandler;
import io.streamwright.errors.DeserializationExceptionHandler;
import io.streamwright.errors.ErrorClassifier;
import io.streamwright.errors.LogAndFailExceptionHandler;
import io.streamwright.errors.LogAndFailProcessingExceptionHandler;
import io.streamwright.errors.ProcessingExceptionHandler;
import io.streamwright.errors.ProductionExceptionHandler;
import io.streamwright.errors.TransactionErrorHandler;
import java.util.List;

/** Defines the error handling settings. */
final class ErrorSettings {
    private ErrorSettings() {}

    static final String DEFAULT_PRODUCTION_HANDLER = "default.production.exception.handler";

    static final String DEFAULT_DESERIALIZATION_HANDLER = "default.deserialization.exception.handler";

    /** A Kafka Streams setting (until 5.0) that has an effect only in the replacement jars. */
    static final String PROCESSING_EXCEPTION_HANDLER_GLOBAL_ENABLED = "processing.exception.handler.global.enabled";

    static final List<Setting> SETTINGS = List.of(
            handlers(
                    StreamsConfig.TRANSACTION_ERROR_HANDLER_CONFIG,
                    TransactionErrorHandler.class,
                    CategoryTransactionErrorHandler.class,
                    "Chooses the response to a transaction error."),
            new Setting(
                    StreamsConfig.TRANSACTION_ERROR_CLASSIFIER_CONFIG,
                    Values.optional(
                            CLASS,
                            Rule.classOrObjectThatIs(ErrorClassifier.class),
                            "Leave it out for the categories of KIP-1050."),
                    MEDIUM,
                    "Assigns a category to a transaction error. If unset, the categories of KIP-1050 apply."),
            handlers(
                    StreamsConfig.DESERIALIZATION_EXCEPTION_HANDLER_CLASS_CONFIG,
                    DeserializationExceptionHandler.class,
                    LogAndFailExceptionHandler.class,
                    "Handles input that cannot be deserialized."),
            handlers(
                    DEFAULT_DESERIALIZATION_HANDLER,
                    DeserializationExceptionHandler.class,
                    LogAndFailExceptionHandler.class,
                    "Deprecated name of " + StreamsConfig.DESERIALIZATION_EXCEPTION_HANDLER_CLASS_CONFIG + "."),
            handlers(
                    StreamsConfig.PROCESSING_EXCEPTION_HANDLER_CLASS_CONFIG,
                    ProcessingExceptionHandler.class,
                    LogAndFailProcessingExceptionHandler.class,
                    "Handles exceptions from timestamp extractors, processors, punctuators and partitioners."),
            handlers(
                    StreamsConfig.PRODUCTION_EXCEPTION_HANDLER_CLASS_CONFIG,
                    ProductionExceptionHandler.class,
                    DefaultProductionExceptionHandler.class,
                    "Handles output that cannot be serialized or that the log rejects."),
            handlers(
                    DEFAULT_PRODUCTION_HANDLER,
                    ProductionExceptionHandler.class,
                    DefaultProductionExceptionHandler.class,
                    "Deprecated name of " + StreamsConfig.PRODUCTION_EXCEPTION_HANDLER_CLASS_CONFIG + "."),
            new Setting(
                    StreamsConfig.ERRORS_DEAD_LETTER_QUEUE_TOPIC_NAME_CONFIG,
                    Values.optional(STRING, Rule.topicName(), "Leave it out to write no dead letters."),
                    MEDIUM,
                    "The topic to which the built-in handlers write failed records."),
            new Setting(
                    StreamsConfig.ERRORS_SKIP_SCOPE_CONFIG,
                    Values.optional(
                            STRING,
                            Rule.oneOfAnyCase(
                                    StreamsConfig.ERRORS_SKIP_SCOPE_STEP, StreamsConfig.ERRORS_SKIP_SCOPE_RECORD),
                            "Leave it out to undo the records that get a dead letter."),
                    MEDIUM,
                    "Whether a handler that resumes skips only the failing step, or undoes all that the record has done in its task. If unset, it undoes the records that get a dead letter."),
            Setting.flag(
                    PROCESSING_EXCEPTION_HANDLER_GLOBAL_ENABLED,
                    false,
                    HIGH,
                    "Whether the processing exception handler covers global stores in the replacement jars. Otherwise it always does."));

    private static <T> Setting handlers(
            String name, Class<T> type, Class<? extends T> defaultType, String documentation) {
        return new Setting(name, Values.defaultsTo(defaultType, Rule.classOrObjectThatIs(type)), MEDIUM, documentation);
    }
}
