package io.streamwright.testing;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.lang.reflect.Field;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.spi.LocationAwareLogger;

/** Captures the warnings of one class, or of all. Tests log only errors, and slf4j-simple has no method to change that. */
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

    /** Passes each warning of any logger to a listener at the moment at which it is logged. */
    public static void ofAll(Consumer<String> listener, Runnable action) {
        Object factory = LoggerFactory.getILoggerFactory();
        Object defaults = valueOf(LoggerFactory.getLogger(Warnings.class), "CONFIG_PARAMS");
        Collection<?> loggers = ((Map<?, ?>) valueOf(factory, "loggerMap")).values();
        int usual = (int) valueOf(defaults, "defaultLogLevel");
        IntConsumer setLevel = level -> {
            swap(defaults, "defaultLogLevel", level);
            loggers.forEach(logger -> swapLevel((Logger) logger, level));
        };
        PrintStream original = System.err;
        System.setErr(new PrintStream(OutputStream.nullOutputStream(), false, UTF_8) {
            @Override
            public void println(String line) {
                int level = line.indexOf("] WARN ");
                if (level < 0) {
                    original.println(line);
                } else {
                    listener.accept(line.substring(line.indexOf(" - ", level) + " - ".length()));
                }
            }
        });
        setLevel.accept(Math.min(usual, LocationAwareLogger.WARN_INT));
        try {
            action.run();
        } finally {
            setLevel.accept(usual);
            System.setErr(original);
        }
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
        return swap(logger, "currentLogLevel", level);
    }

    private static Object valueOf(Object owner, String name) {
        try {
            Field field = owner.getClass().getDeclaredField(name);
            field.setAccessible(true);
            return field.get(owner);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("not a class of slf4j-simple", e);
        }
    }

    private static int swap(Object owner, String name, int level) {
        try {
            Field field = owner.getClass().getDeclaredField(name);
            field.setAccessible(true);
            int before = field.getInt(owner);
            field.setInt(owner, level);
            return before;
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("not a logger of slf4j-simple", e);
        }
    }
}
