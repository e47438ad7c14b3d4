package io.streamwright.dsl.operator.stateless;

import io.streamwright.kstream.ForeachAction;
import io.streamwright.kstream.KeyValueMapper;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * Prints a line for each record.
 *
 * <p>Thread-safe: tasks share the output stream and synchronize on it. It is never closed, because processors are
 * recreated after an abort.
 */
public final class PrintRecords<K extends @Nullable Object, V extends @Nullable Object> implements ForeachAction<K, V> {
    private final OutputStream output;
    private final String label;
    private final KeyValueMapper<? super K, ? super V, String> format;

    public PrintRecords(OutputStream output, String label, KeyValueMapper<? super K, ? super V, String> format) {
        this.output = output;
        this.label = label;
        this.format = format;
    }

    @Override
    public void apply(K key, V value) {
        String line = "[" + label + "]: " + format.apply(key, value) + System.lineSeparator();
        synchronized (output) {
            try {
                output.write(line.getBytes(StandardCharsets.UTF_8));
                output.flush();
            } catch (IOException e) {
                throw new UncheckedIOException("stream " + label + " cannot be printed", e);
            }
        }
    }
}
