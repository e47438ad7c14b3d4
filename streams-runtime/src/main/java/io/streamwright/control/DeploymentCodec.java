package io.streamwright.control;

import com.google.common.base.Preconditions;
import com.google.common.collect.ImmutableMap;
import com.google.common.collect.ImmutableSet;
import com.google.common.collect.ImmutableSetMultimap;
import com.google.common.collect.ImmutableTable;
import com.google.common.collect.Iterables;
import com.google.common.collect.Multimap;
import com.google.common.collect.Table;
import com.google.common.primitives.Ints;
import com.google.common.reflect.TypeToken;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/**
 * The stored form of the deployment record, its requests and its history, in the deployment topic and in savepoints.
 *
 * <p><b>Rule: the form follows from the type.</b> It is JSON: {@code {"version":1,"value":...}}. A record is an object with the names of its
 * components, which leaves out those that are empty, false or 0. A sealed interface is an object whose only name is that of the record.
 * The names of those records, their components and the constants of enums are thus stored. To change one, raise the {@link #VERSION}, and let
 * package {@code migration} read the former.
 *
 * <p>Reading is strict: a later version or an unknown name is refused, and never skipped.
 */
public final class DeploymentCodec {
    public static final int VERSION = 1;

    private static final String START = "{\"version\":";
    private static final String VALUE = ",\"value\":";

    private static final ClassValue<RecordComponent[]> COMPONENTS = new ClassValue<>() {
        @Override
        protected RecordComponent[] computeValue(Class<?> type) {
            return type.getRecordComponents();
        }
    };

    private DeploymentCodec() {}

    public static <T> String encode(T value, Class<T> type) {
        return START + VERSION + VALUE + write(value, type) + "}";
    }

    /**
     * Reads a value.
     *
     * @throws IllegalArgumentException if the text is damaged, or has another version
     */
    public static <T> T decode(String text, Class<T> type) {
        var in = new JsonCursor(text);
        in.expect(START);
        long version = in.number();
        Preconditions.checkArgument(
                version == VERSION,
                "it has format %s, and this version reads format %s. Use the version that wrote it",
                version,
                VERSION);
        in.expect(VALUE);
        T value = type.cast(read(in, type));
        in.expect("}");
        in.expectEnd();
        return value;
    }

    private static String write(Object value, Type type) {
        return switch (value) {
            case Boolean _, Integer _, Long _ -> value.toString();
            case String _, Uuid _, TopicPartition _ -> JsonCursor.quote(value.toString());
            case Enum<?> constant -> JsonCursor.quote(constant.name());
            case Optional<?> present -> write(present.orElseThrow(), argument(type, 0));
            case Collection<?> items ->
                items.stream().map(item -> write(item, argument(type, 0))).collect(Collectors.joining(",", "[", "]"));
            case Map<?, ?> map -> writeMap(map, item -> write(item, argument(type, 1)));
            case Multimap<?, ?> map ->
                writeMap(map.asMap(), items -> write(items, new TypeToken<List<String>>() {}.getType()));
            case Table<?, ?, ?> table ->
                writeMap(table.rowMap(), row -> writeMap((Map<?, ?>) row, cell -> write(cell, argument(type, 2))));
            case Record record
            when classOf(type).isSealed() ->
                writeMap(Map.of(record.getClass().getSimpleName(), record), _ -> writeRecord(record));
            case Record record -> writeRecord(record);
            default -> throw new IllegalStateException(type + " has no stored form");
        };
    }

    private static String writeMap(Map<?, ?> map, Function<Object, String> values) {
        return map.entrySet().stream()
                .map(entry -> JsonCursor.quote(entry.getKey().toString()) + ":" + values.apply(entry.getValue()))
                .collect(Collectors.joining(",", "{", "}"));
    }

    private static String writeRecord(Record record) {
        Map<String, String> fields = new LinkedHashMap<>();
        for (RecordComponent component : COMPONENTS.get(record.getClass())) {
            Object value = valueOf(component, record);
            if (!value.equals(emptyOf(component.getType()))) {
                fields.put(component.getName(), write(value, component.getGenericType()));
            }
        }
        return writeMap(fields, Object::toString);
    }

    private static Object valueOf(RecordComponent component, Record record) {
        try {
            return component.getAccessor().invoke(record);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("cannot read " + component, e);
        }
    }

    /** Returns the value of a component that is left out; null if its type has none. */
    private static @Nullable Object emptyOf(Class<?> type) {
        return switch (type.getSimpleName()) {
            case "boolean" -> false;
            case "int" -> Integer.valueOf(0);
            case "long" -> Long.valueOf(0);
            case "String" -> "";
            case "Optional" -> Optional.empty();
            case "List" -> List.of();
            case "Set" -> Set.of();
            case "Map" -> Map.of();
            default -> null;
        };
    }

    private static Object read(JsonCursor in, Type type) {
        Class<?> raw = classOf(type);
        if (raw.isRecord()) {
            return readRecord(in, raw);
        }
        if (raw.isInterface() && raw.isSealed()) {
            Map<String, Object> only =
                    in.object(kind -> readRecord(in, named(kind, raw.getPermittedSubclasses(), Class::getSimpleName)));
            Preconditions.checkArgument(only.size() == 1, "expected one kind of %s", raw.getSimpleName());
            return Iterables.getOnlyElement(only.values());
        }
        return switch (raw.getSimpleName()) {
            case "boolean", "Boolean" -> in.flag();
            case "int", "Integer" -> Integer.valueOf(Ints.checkedCast(in.number()));
            case "long", "Long" -> Long.valueOf(in.number());
            case "Optional" -> Optional.of(read(in, argument(type, 0)));
            case "List" -> in.array(() -> read(in, argument(type, 0)));
            case "Set" -> ImmutableSet.copyOf(in.array(() -> read(in, argument(type, 0))));
            case "Map" -> {
                var map = ImmutableMap.builder();
                in.object(_ -> read(in, argument(type, 1)))
                        .forEach((key, value) -> map.put(parse(key, argument(type, 0)), value));
                yield map.build();
            }
            case "ImmutableSetMultimap" -> {
                var map = ImmutableSetMultimap.<String, String>builder();
                in.object(_ -> in.array(in::text)).forEach(map::putAll);
                yield map.build();
            }
            case "ImmutableTable" -> {
                var table = ImmutableTable.builder();
                in.object(_ -> in.object(_ -> read(in, argument(type, 2))))
                        .forEach((row, cells) -> cells.forEach((column, cell) ->
                                table.put(parse(row, argument(type, 0)), parse(column, argument(type, 1)), cell)));
                yield table.build();
            }
            default -> parse(in.text(), raw);
        };
    }

    private static Object readRecord(JsonCursor in, Class<?> type) {
        RecordComponent[] components = COMPONENTS.get(type);
        Map<String, Object> fields = in.object(name ->
                read(in, named(name, components, RecordComponent::getName).getGenericType()));
        Object[] values = new Object[components.length];
        Class<?>[] types = new Class<?>[components.length];
        for (int index = 0; index < components.length; index++) {
            String name = components[index].getName();
            types[index] = components[index].getType();
            Object value = fields.containsKey(name) ? fields.get(name) : emptyOf(types[index]);
            if (value == null) {
                throw new IllegalArgumentException("field " + name + " is missing");
            }
            values[index] = value;
        }
        try {
            return type.getDeclaredConstructor(types).newInstance(values);
        } catch (ReflectiveOperationException e) {
            throw new IllegalArgumentException("no " + type.getSimpleName() + " has the fields " + fields, e);
        }
    }

    /** Reads a value that is stored as a text, such as the key of a map. */
    private static Object parse(String text, Type type) {
        Class<?> raw = classOf(type);
        if (raw.isEnum()) {
            return named(text, raw.getEnumConstants(), constant -> ((Enum<?>) constant).name());
        }
        return switch (raw.getSimpleName()) {
            case "String" -> text;
            case "Integer" -> Integer.valueOf(text);
            case "Uuid" -> Uuid.fromString(text);
            case "TopicPartition" -> {
                int hyphen = text.lastIndexOf('-');
                Preconditions.checkArgument(hyphen >= 0, "%s is no partition", text);
                yield new TopicPartition(text.substring(0, hyphen), Integer.parseInt(text.substring(hyphen + 1)));
            }
            default -> throw new IllegalStateException(type + " has no stored form");
        };
    }

    private static <T> T named(String name, T[] all, Function<T, String> nameOf) {
        return Arrays.stream(all)
                .filter(one -> nameOf.apply(one).equals(name))
                .findAny()
                .orElseThrow(() -> new IllegalArgumentException("the name " + name + " is unknown"));
    }

    private static Class<?> classOf(Type type) {
        return (Class<?>) (type instanceof ParameterizedType generic ? generic.getRawType() : type);
    }

    private static Type argument(Type type, int index) {
        return ((ParameterizedType) type).getActualTypeArguments()[index];
    }
}
