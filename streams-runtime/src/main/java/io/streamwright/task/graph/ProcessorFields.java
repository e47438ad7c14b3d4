package io.streamwright.task.graph;

import com.google.common.primitives.Primitives;
import io.streamwright.processor.api.ContextualFixedKeyProcessor;
import io.streamwright.processor.api.ContextualProcessor;
import io.streamwright.store.TypedStore;
import io.streamwright.topology.UndoLog;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The fields of a user's processor. The undo log covers them if each holds an immutable value, the context or a built-in store, since
 * a record can then change them only by assignments. Static fields count too, because {@code init} may rebuild them.
 */
final class ProcessorFields {

    private static final Set<Class<?>> BASE_CLASSES =
            Set.of(Object.class, ContextualProcessor.class, ContextualFixedKeyProcessor.class);
    private static final Set<Class<?>> IMMUTABLE_TYPES =
            Set.of(String.class, BigDecimal.class, Instant.class, Duration.class, Logger.class);

    private final Object processor;

    private final List<Field> values = new ArrayList<>();

    /** The fields that held the context or a store after {@code init}. */
    private final List<Field> references = new ArrayList<>();

    private final Optional<String> uncovered;

    /** Inspects a processor that is initialized. */
    ProcessorFields(Object processor) {
        this.processor = processor;
        this.uncovered = inspect();
    }

    private Optional<String> inspect() {
        try {
            for (Class<?> type = processor.getClass(); !BASE_CLASSES.contains(type); type = type.getSuperclass()) {
                for (Field field : type.getDeclaredFields()) {
                    boolean isValue = isImmutable(field.getType()) || isImmutableEnum(field.getType());
                    if (isValue && isFinal(field)) {
                        continue;
                    }
                    if (isShared(field) || !field.trySetAccessible() || !(isValue || belongsToTask(get(field)))) {
                        return Optional.of("field " + type.getName() + "." + field.getName());
                    }
                    (isValue ? values : references).add(field);
                }
            }
            return Optional.empty();
        } catch (LinkageError unreadable) {
            return Optional.of("unreadable fields (" + unreadable + ")");
        }
    }

    /** Names a field that the undo log does not cover, if there is one. */
    Optional<String> uncovered() {
        return uncovered;
    }

    /** Returns whether the fields can hold anything of a record. */
    boolean mayChange() {
        return uncovered.isPresent() || !values.isEmpty();
    }

    /** Adds the steps that undo what the next record assigns. */
    void saveTo(UndoLog undo) {
        for (Field field : values) {
            Object value = get(field);
            undo.add(() -> set(field, value));
        }
        for (Field field : references) {
            Object value = get(field);
            if (!belongsToTask(value)) {
                undo.giveUp();
            } else if (!isFinal(field)) {
                undo.add(() -> set(field, value));
            }
        }
    }

    private static boolean isImmutable(Class<?> type) {
        return Primitives.unwrap(type).isPrimitive() || IMMUTABLE_TYPES.contains(type);
    }

    /** An enum can also be a singleton with state. */
    private static boolean isImmutableEnum(Class<?> type) {
        return type.isEnum()
                && Stream.<Class<?>>concat(
                                Stream.of(type),
                                Arrays.stream(type.getEnumConstants()).map(Object::getClass))
                        .flatMap(body -> Arrays.stream(body.getDeclaredFields()))
                        .allMatch(part -> part.isEnumConstant()
                                || part.isSynthetic()
                                || (isFinal(part) && isImmutable(part.getType())));
    }

    private static boolean isFinal(Field field) {
        return Modifier.isFinal(field.getModifiers());
    }

    /** Undoing an assignment could lose that of another thread. */
    private static boolean isShared(Field field) {
        return Modifier.isStatic(field.getModifiers()) || Modifier.isVolatile(field.getModifiers());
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
