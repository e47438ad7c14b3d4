package io.streamwright;

import io.streamwright.settings.SettingNames;
import java.util.Collection;
import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.kafka.common.config.types.Password;
import org.jspecify.annotations.Nullable;

/** Formats settings for display, without secrets. */
final class DisplayedSettings {

    /** Covers all of Kafka's settings of type password, and URLs, which can include credentials. */
    private static final Pattern SECRET_NAME = Pattern.compile(
            "password|passphrase|secret|token|credential|jaas|certificate|keystore\\.key|url",
            Pattern.CASE_INSENSITIVE);

    private DisplayedSettings() {}

    /** Hides the values of all custom settings, since nothing tells which of them are secrets. */
    static SortedMap<String, String> of(Map<String, ?> given) {
        SortedMap<String, String> displayed = new TreeMap<>();
        given.forEach((name, value) -> displayed.put(
                name,
                SettingNames.isDefined(name) && !SECRET_NAME.matcher(name).find() ? text(value) : Password.HIDDEN));
        return Collections.unmodifiableSortedMap(displayed);
    }

    private static String text(@Nullable Object value) {
        if (value instanceof Password) {
            return Password.HIDDEN;
        }
        if (value instanceof Collection<?> list) {
            return list.stream().map(DisplayedSettings::text).collect(Collectors.joining(","));
        }
        if (value == null || value instanceof String || value instanceof Number || value instanceof Boolean) {
            return String.valueOf(value);
        }
        // The toString of a handler could print its fields.
        return (value instanceof Class<?> type ? type : value.getClass()).getName();
    }
}
