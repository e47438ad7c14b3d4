package io.streamwright.testing;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.lang.reflect.Field;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.spi.LocationAwareLogger;

/** Captures the warnings of one class. Tests log only errors, and slf4j-simple has no method to change that. */
public final class Warnings {
    private Warnings() {}

    public static List<String> of(Class<?> source, Runnable action) {
        return of(source.getName(), action);
    }

    public static List<String> of(String source, Runnable action) {
        return capture(source, "WARN", LocationAwareLogger.WARN_INT, captured -> action.run());
    }

    /** Captures the lines at level info. The action is given the text so far, so that it can wait for a line. */
    public static List<String> infoOf(Class<?> source, Consumer<Supplier<String>> action) {
        return infoOf(source.getName(), action);
    }

    public static List<String> infoOf(String source, Consumer<Supplier<String>> action) {
        return capture(source, "INFO", LocationAwareLogger.INFO_INT, action);
    }

    private static List<String> capture(String source, String name, int wanted, Consumer<Supplier<String>> action) {
        Logger logger = LoggerFactory.getLogger(source);
        var captured = new ByteArrayOutputStream();
        PrintStream original = System.err;
        int level = swapLevel(logger, wanted);
        System.setErr(new PrintStream(captured, true, UTF_8));
        try {
            action.accept(() -> captured.toString(UTF_8));
        } finally {
            System.setErr(original);
            swapLevel(logger, level);
        }
        return captured.toString(UTF_8)
                .lines()
                .filter(line -> line.contains(name + " " + source))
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
