package io.streamwright.opentelemetry;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.opentelemetry.context.Context;
import io.opentelemetry.context.propagation.TextMapGetter;
import io.opentelemetry.context.propagation.TextMapPropagator;
import java.util.Arrays;
import java.util.List;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.jspecify.annotations.Nullable;

/** Converts between contexts and record headers. Of several headers with one key, the last counts. */
record HeaderContexts(TextMapPropagator propagator) implements TextMapGetter<Header[]> {
    /** Returns the context in the headers, which owes nothing to the calling thread. Malformed parts are ignored. */
    Context read(Header[] headers) {
        return headers.length == 0 ? Context.root() : propagator.extract(Context.root(), headers, this);
    }

    Header[] write(Context context) {
        Headers headers = new RecordHeaders();
        propagator.inject(
                context, headers, (_, key, value) -> headers.remove(key).add(key, value.getBytes(UTF_8)));
        return headers.toArray();
    }

    @Override
    @SuppressWarnings("deprecation") // older versions of the API and of propagators need it
    public List<String> keys(Header[] headers) {
        return Arrays.stream(headers).map(Header::key).toList();
    }

    @Override
    public @Nullable String get(Header @Nullable [] headers, String key) {
        byte[] value = headers == null ? null : valueOf(headers, key);
        return value == null ? null : new String(value, UTF_8);
    }

    static byte @Nullable [] valueOf(Header[] headers, String key) {
        for (int index = headers.length - 1; index >= 0; index--) {
            if (headers[index].key().equals(key)) {
                return headers[index].value();
            }
        }
        return null;
    }
}
