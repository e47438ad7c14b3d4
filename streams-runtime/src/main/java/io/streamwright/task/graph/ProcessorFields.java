package io.streamwright.task.graph;

import io.streamwright.processor.ProcessorContext;
import io.streamwright.processor.api.ContextualFixedKeyProcessor;
import io.streamwright.processor.api.ContextualProcessor;
import io.streamwright.store.TypedStore;
import io.streamwright.task.timer.StoredTimers;
import io.streamwright.topology.Immutables;
import io.streamwright.topology.OperatorNotes;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The fields of a user's processor or transformer. They can be restored if each holds an immutable value, the context or a built-in store, since
 * a record can then change them only by assignments. Static fields count too, because {@code init} may rebuild them.
 */
final class ProcessorFields {

    private static final Set<Class<?>> BASE_CLASSES =
            Set.of(Object.class, ContextualProcessor.class, ContextualFixedKeyProcessor.class);

    private final Object processor;

    private final List<Field> assignable = new ArrayList<>();

    /** Those that held the context or a store after {@code init}. */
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
                    if (!isFinal(field)) {
                        assignable.add(field);
                        if (!isValue) {
                            references.add(field);
                        }
                    }
                }
            }
            return Optional.empty();
        } catch (LinkageError unreadable) {
            return Optional.of("unreadable fields (" + unreadable + ")");
        }
    }

    /** Names a field that cannot be restored, if there is one. */
    Optional<String> uncovered() {
        return uncovered;
    }

    /** Returns the step that undoes all further assignments; null if a field holds an object that may change itself. */
    @Nullable
    Runnable save() {
        if (uncovered.isPresent()) {
            return null;
        }
        for (Field field : references) {
            if (!belongsToTask(get(field))) {
                return null;
            }
        }
        List<@Nullable Object> values = new ArrayList<>(assignable.size());
        assignable.forEach(field -> values.add(get(field)));
        return () -> {
            for (int index = 0; index < values.size(); index++) {
                set(assignable.get(index), values.get(index));
            }
        };
    }

    private static boolean isImmutable(Class<?> type) {
        return Immutables.isPlainValue(type) || type == Logger.class;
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
        return value instanceof OperatorNotes
                || value instanceof ProcessorContext
                || value instanceof TypedStore<?, ?>
                || value instanceof StoredTimers<?, ?>;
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
