package io.streamwright.control;

import com.google.common.collect.ImmutableSortedMap;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The values of a {@link StateDescription}'s {@linkplain Note notes}, as its lines that begin with {@code note.}. Those of later releases are kept. Immutable. */
public final class Notes {
    public static final Notes NONE = new Notes(Map.of());

    private static final String PREFIX = "note.";

    private final ImmutableSortedMap<String, String> texts;

    private Notes(Map<String, String> texts) {
        this.texts = ImmutableSortedMap.copyOf(texts);
    }

    static Notes parse(Map<String, String> fields) {
        return new Notes(fields.entrySet().stream()
                .filter(field -> field.getKey().startsWith(PREFIX))
                .collect(Collectors.toMap(field -> field.getKey().substring(PREFIX.length()), Map.Entry::getValue)));
    }

    public <T> Optional<T> get(Note<T> note) {
        return Optional.ofNullable(texts.get(note.name())).map(note::parse);
    }

    public <T> Notes with(Note<T> note, T value) {
        Map<String, String> all = new HashMap<>(texts);
        all.put(note.name(), note.print(value));
        return new Notes(all);
    }

    Set<String> names() {
        return texts.keySet();
    }

    String toLines() {
        return texts.entrySet().stream()
                .map(note -> PREFIX + note.getKey() + "=" + note.getValue() + "\n")
                .collect(Collectors.joining());
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Notes notes && texts.equals(notes.texts);
    }

    @Override
    public int hashCode() {
        return texts.hashCode();
    }

    @Override
    public String toString() {
        return texts.toString();
    }
}
