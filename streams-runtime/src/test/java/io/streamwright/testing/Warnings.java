package io.streamwright.testing;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.lang.reflect.Field;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.spi.LocationAwareLogger;

/** Captures the warnings of one class. Tests log only errors, and slf4j-simple has no method to change that. */
public final class Warnings {
    private Warnings() {}

    public static List<String> of(Class<?> source, Runnable action) {
        Logger logger = LoggerFactory.getLogger(source);
        var captured = new ByteArrayOutputStream();
        PrintStream original = System.err;
        int level = swapLevel(logger, LocationAwareLogger.WARN_INT);
        System.setErr(new PrintStream(captured, true, UTF_8));
        try {
            action.run();
        } finally {
            System.setErr(original);
            swapLevel(logger, level);
        }
        return captured.toString(UTF_8)
                .lines()
                .filter(line -> line.contains("WARN " + source.getName()))
                .toList();
    }

    private static int swapLevel(Logger logger, int level) {
        try {
            Field field = logger.getClass().getDeclaredField("currentLogLevel");
            field.setAccessible(true);
            int before = field.getInt(logger);
            field.setInt(logger, level);
            return before;
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("not a logger of slf4j-simple", e);
        }
    }
}
