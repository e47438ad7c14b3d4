package io.streamwright.control;

import com.google.common.base.Enums;
import com.google.common.base.Splitter;
import com.google.common.collect.ImmutableMap;
import com.google.common.collect.ImmutableSortedSet;
import com.google.common.collect.Maps;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;

/**
 * The name and the type of a note in a {@link StateDescription}. Only this class knows the text of a value: items have commas between them, and
 * the parts of an item have colons. Immutable.
 */
public final class Note<T> {
    private static final Splitter ITEMS = Splitter.on(',').omitEmptyStrings();

    private final String name;
    private final Function<String, T> parser;
    private final Function<T, String> printer;

    private Note(String name, Function<String, T> parser, Function<T, String> printer) {
        this.name = name;
        this.parser = parser;
        this.printer = printer;
    }

    public static Note<String> ofText(String name) {
        return new Note<>(name, text -> text, text -> text);
    }

    public static Note<Long> ofNumber(String name) {
        return new Note<>(name, Long::valueOf, String::valueOf);
    }

    public static Note<List<String>> ofList(String name) {
        return new Note<>(name, ITEMS::splitToList, items -> String.join(",", items));
    }

    public static Note<Set<String>> ofSet(String name) {
        return new Note<>(name, text -> ImmutableSortedSet.copyOf(ITEMS.split(text)), items -> sorted(items.stream()));
    }

    /** Leaves out the constants of later releases. */
    public static <E extends Enum<E>> Note<Set<E>> ofConstants(String name, Class<E> type) {
        return new Note<>(
                name,
                text -> ITEMS.splitToStream(text)
                        .flatMap(item -> Enums.getIfPresent(type, item).toJavaUtil().stream())
                        .collect(Collectors.toUnmodifiableSet()),
                constants -> sorted(constants.stream().map(Enum::name)));
    }

    /** Keeps the order of the entries. */
    public static Note<Map<String, Long>> ofNumbersByName(String name) {
        return new Note<>(
                name,
                text -> entriesIn(text, Long::valueOf),
                map -> itemsOf(map).collect(Collectors.joining(",")));
    }

    public static Note<Map<String, Uuid>> ofIdsByName(String name) {
        return new Note<>(name, text -> entriesIn(text, Uuid::fromString), map -> sorted(itemsOf(map)));
    }

    /** Reads a constant of a later release as {@code unknown}. */
    public static <E extends Enum<E>> Note<Map<String, E>> ofConstantsByName(String name, E unknown) {
        return new Note<>(
                name,
                text -> entriesIn(
                        text,
                        item -> Enums.getIfPresent(unknown.getDeclaringClass(), item)
                                .or(unknown)),
                map -> sorted(itemsOf(Maps.transformValues(map, Enum::name))));
    }

    static Note<Map<TopicPartition, Long>> ofOffsets(String name) {
        return new Note<>(
                name,
                text -> ITEMS.splitToStream(text)
                        .map(item -> new Fields(Splitter.on(':').splitToList(item)))
                        .collect(Collectors.toMap(parts -> parts.partition(0), parts -> parts.number(2))),
                offsets -> sorted(offsets.entrySet().stream()
                        .map(one -> one.getKey().topic() + ":" + one.getKey().partition() + ":" + one.getValue())));
    }

    private static <V> Map<String, V> entriesIn(String text, Function<String, V> value) {
        return ImmutableMap.copyOf(
                Maps.transformValues(ITEMS.withKeyValueSeparator(':').split(text), value::apply));
    }

    private static Stream<String> itemsOf(Map<String, ?> map) {
        return map.entrySet().stream().map(entry -> entry.getKey() + ":" + entry.getValue());
    }

    private static String sorted(Stream<String> items) {
        return items.sorted().collect(Collectors.joining(","));
    }

    String name() {
        return name;
    }

    T parse(String text) {
        return parser.apply(text);
    }

    String print(T value) {
        return printer.apply(value);
    }
}
