package io.streamwright.task.graph;

import com.google.common.primitives.Primitives;
import io.streamwright.processor.api.ContextualFixedKeyProcessor;
import io.streamwright.processor.api.ContextualProcessor;
import io.streamwright.store.TypedStore;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.time.Duration;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Recognizes a user's processor that cannot keep anything of a record in its fields. Any other one needs a rewind after a skip:
 * its fields may mirror the skipped record's writes, and recreating it alone would lose what the earlier records have left there.
 */
final class ProcessorFields {
    private static final Logger LOG = LoggerFactory.getLogger(ProcessorFields.class);
    private static final Set<Class<?>> BASE_CLASSES =
            Set.of(Object.class, ContextualProcessor.class, ContextualFixedKeyProcessor.class);
    private static final Set<Class<?>> CONSTANT_TYPES = Set.of(String.class, Duration.class, Logger.class);

    private ProcessorFields() {}

    /** Returns whether each field of an initialized processor is a constant, its context or a built-in store. In doubt, false. */
    static boolean holdNoState(Object processor) {
        try {
            for (Class<?> type = processor.getClass(); !BASE_CLASSES.contains(type); type = type.getSuperclass()) {
                for (Field field : type.getDeclaredFields()) {
                    if (!Modifier.isStatic(field.getModifiers())
                            && !isConstant(field)
                            && !refersToTask(field, processor)) {
                        LOG.debug("a skip may need a rewind, because of the field {}", field);
                        return false;
                    }
                }
            }
            return true;
        } catch (IllegalAccessException | LinkageError unreadable) {
            LOG.debug("the fields of {} cannot be read", processor.getClass(), unreadable);
            return false;
        }
    }

    private static boolean isConstant(Field field) {
        Class<?> type = Primitives.unwrap(field.getType());
        return Modifier.isFinal(field.getModifiers())
                && (type.isPrimitive() || type.isEnum() || CONSTANT_TYPES.contains(type));
    }

    private static boolean refersToTask(Field field, Object processor) throws IllegalAccessException {
        Object value = field.trySetAccessible() ? field.get(processor) : null;
        return value instanceof TaskWideContext || value instanceof TypedStore<?, ?>;
    }
}
