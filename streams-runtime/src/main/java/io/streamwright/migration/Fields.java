package io.streamwright.migration;

import com.google.common.base.Preconditions;
import com.google.common.base.Splitter;
import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;

/** A stored line whose fields have a space between them. A missing or malformed field is an {@link IllegalArgumentException}. */
record Fields(List<String> all) {
    static Fields of(String line) {
        return new Fields(Splitter.on(' ').splitToList(line));
    }

    /** Reads lines of {@code name=fields}, in their order. */
    static Map<String, Fields> named(String text, String separator) {
        return Maps.transformValues(
                Splitter.on(separator)
                        .omitEmptyStrings()
                        .withKeyValueSeparator('=')
                        .split(text),
                Fields::of);
    }

    String text(int index) {
        require(index + 1);
        return all.get(index);
    }

    long number(int index) {
        return Long.parseLong(text(index));
    }

    int integer(int index) {
        return Integer.parseInt(text(index));
    }

    boolean flag(int index) {
        return Boolean.parseBoolean(text(index));
    }

    /** Returns the items of a field with commas. */
    List<String> list(int index) {
        return Splitter.on(',').omitEmptyStrings().splitToList(text(index));
    }

    /** Reads a topic and the number behind it. */
    TopicPartition partition(int index) {
        return new TopicPartition(text(index), integer(index + 1));
    }

    List<String> from(int index) {
        require(index);
        return all.subList(index, all.size());
    }

    String textFrom(int index) {
        return String.join(" ", from(index));
    }

    List<Fields> groupsFrom(int index, int size) {
        return Lists.transform(Lists.partition(from(index), size), Fields::new);
    }

    private void require(int count) {
        Preconditions.checkArgument(all.size() >= count, "expected %s fields in %s", count, all);
    }
}
