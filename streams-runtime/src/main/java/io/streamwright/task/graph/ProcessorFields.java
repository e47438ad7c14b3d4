package io.streamwright.task.graph;

import com.google.common.primitives.Primitives;
import io.streamwright.processor.api.ContextualFixedKeyProcessor;
import io.streamwright.processor.api.ContextualProcessor;
import io.streamwright.store.TypedStore;
import io.streamwright.topology.UndoLog;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The fields of a user's processor that keeps nothing of a record in them, except which store they refer to. Any other processor
 * needs a rewind after a skip: its fields may mirror the skipped record's writes, and recreating it alone would lose what the
 * earlier records have left there. Static fields count too, because {@code init} may rebuild them.
 */
final class ProcessorFields {
    private static final Logger LOG = LoggerFactory.getLogger(ProcessorFields.class);
    private static final Set<Class<?>> BASE_CLASSES =
            Set.of(Object.class, ContextualProcessor.class, ContextualFixedKeyProcessor.class);
    private static final Set<Class<?>> CONSTANT_TYPES = Set.of(String.class, Duration.class, Logger.class);

    private final Object processor;

    /** The fields that are not constants. */
    private final List<Field> references = new ArrayList<>();

    private ProcessorFields(Object processor) {
        this.processor = processor;
    }

    /** Returns null unless each field of an initialized processor is surely a constant, its context or a built-in store. */
    static @Nullable ProcessorFields ifUndoable(Object processor) {
        var fields = new ProcessorFields(processor);
        try {
            for (Class<?> type = processor.getClass(); !BASE_CLASSES.contains(type); type = type.getSuperclass()) {
                Arrays.stream(type.getDeclaredFields())
                        .filter(field -> !isConstant(field) && !isConstantEnum(field))
                        .forEach(fields.references::add);
            }
        } catch (LinkageError unreadable) {
            LOG.debug("the fields of {} cannot be read", processor.getClass(), unreadable);
            return null;
        }
        for (Field field : fields.references) {
            if (isStatic(field) || !field.trySetAccessible() || !belongsToTask(fields.get(field))) {
                LOG.debug("a skip may need a rewind, because of the field {}", field);
                return null;
            }
        }
        return fields;
    }

    /** Adds the steps that undo what the next record assigns. */
    void saveTo(UndoLog undo) {
        for (Field field : references) {
            Object value = get(field);
            if (!belongsToTask(value)) {
                undo.giveUp();
            } else if (!Modifier.isFinal(field.getModifiers())) {
                undo.add(() -> set(field, value));
            }
        }
    }

    private static boolean isConstant(Field field) {
        Class<?> type = Primitives.unwrap(field.getType());
        return Modifier.isFinal(field.getModifiers()) && (type.isPrimitive() || CONSTANT_TYPES.contains(type));
    }

    /** An enum can also be a singleton with state. */
    private static boolean isConstantEnum(Field field) {
        Class<?> type = field.getType();
        return Modifier.isFinal(field.getModifiers())
                && type.isEnum()
                && Stream.<Class<?>>concat(
                                Stream.of(type),
                                Arrays.stream(type.getEnumConstants()).map(Object::getClass))
                        .flatMap(body -> Arrays.stream(body.getDeclaredFields()))
                        .allMatch(part -> part.isEnumConstant() || part.isSynthetic() || isConstant(part));
    }

    private static boolean isStatic(Field field) {
        return Modifier.isStatic(field.getModifiers());
    }

    private static boolean belongsToTask(@Nullable Object value) {
        return value instanceof TaskWideContext || value instanceof TypedStore<?, ?>;
    }

    private @Nullable Object get(Field field) {
        try {
            return field.get(processor);
        } catch (IllegalAccessException e) {
            throw new LinkageError("cannot read the accessible field " + field, e);
        }
    }

    private void set(Field field, @Nullable Object value) {
        try {
            field.set(processor, value);
        } catch (IllegalAccessException e) {
            throw new LinkageError("cannot write the accessible field " + field, e);
        }
    }
}
