package io.streamwright.inspector;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.Splitter;
import com.google.common.primitives.Longs;
import java.net.URI;
import java.net.URLDecoder;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** The query parameters of a request. A missing or invalid one causes an {@link HttpError} with status 400. */
final class Parameters {
    private final Map<String, String> values = new HashMap<>();

    Parameters(URI target) {
        for (String pair : Splitter.on('&').split(Objects.requireNonNullElse(target.getRawQuery(), ""))) {
            List<String> parts = Splitter.on('=').limit(2).splitToList(pair);
            if (parts.size() == 2) {
                values.put(URLDecoder.decode(parts.get(0), UTF_8), URLDecoder.decode(parts.get(1), UTF_8));
            }
        }
    }

    String text(String name) {
        return optionalText(name).orElseThrow(() -> new HttpError(400, "the parameter " + name + " is missing"));
    }

    Optional<String> optionalText(String name) {
        return Optional.ofNullable(values.get(name));
    }

    /** Returns a whole number in the inclusive range; empty if the parameter is absent. */
    Optional<Long> number(String name, long min, long max) {
        return optionalText(name).map(text -> {
            Long number = Longs.tryParse(text);
            if (number == null || number < min || number > max) {
                throw new HttpError(400, "the parameter " + name + " must be a number from " + min + " to " + max);
            }
            return number;
        });
    }
}
