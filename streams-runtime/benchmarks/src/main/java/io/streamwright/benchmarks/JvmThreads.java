package io.streamwright.benchmarks;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.DoubleBinaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Measures the live threads of one kind in another JVM, on Linux. A figure is NaN if the system does not tell. */
enum JvmThreads {
    COMPILERS("CompilerThre"),
    /** The serial collector of a small container runs on the VM thread. */
    COLLECTORS("^(GC |G1 |VM Thread)"),
    ROCKSDB("^rocksdb:");

    private static final Pattern CPU_NANOS = Pattern.compile("^(\\d+)");
    private static final Pattern READ_BYTES = Pattern.compile("rchar: (\\d+)");
    private static final Pattern FILE_BYTES = Pattern.compile("\nwrite_bytes: (\\d+)");

    private final Pattern names;

    JvmThreads(String names) {
        this.names = Pattern.compile(names);
    }

    double cpuSeconds(long pid) {
        return combine(pid, "schedstat", CPU_NANOS, Double::sum) / 1e9;
    }

    double busiestCpuSeconds(long pid) {
        return combine(pid, "schedstat", CPU_NANOS, Math::max) / 1e9;
    }

    double readBytes(long pid) {
        return combine(pid, "io", READ_BYTES, Double::sum);
    }

    /** Returns the bytes that all threads of a process have written to files. */
    static double writtenBytesOfAll(long pid) {
        try {
            return number(Path.of("/proc", Long.toString(pid), "io"), FILE_BYTES);
        } catch (IOException unknown) {
            return Double.NaN;
        }
    }

    private double combine(long pid, String file, Pattern figure, DoubleBinaryOperator combination) {
        double all = 0;
        try (DirectoryStream<Path> threads = Files.newDirectoryStream(Path.of("/proc", Long.toString(pid), "task"))) {
            for (Path thread : threads) {
                all = combination.applyAsDouble(all, ofThread(thread, file, figure));
            }
        } catch (IOException unknown) {
            return Double.NaN;
        }
        return all;
    }

    private double ofThread(Path thread, String file, Pattern figure) throws IOException {
        try {
            return names.matcher(Files.readString(thread.resolve("comm"))).find()
                    ? number(thread.resolve(file), figure)
                    : 0;
        } catch (IOException e) {
            if (Files.exists(thread)) {
                throw e;
            }
            return 0; // it has just ended
        }
    }

    private static double number(Path file, Pattern figure) throws IOException {
        Matcher found = figure.matcher(Files.readString(file));
        return found.find() ? Double.parseDouble(found.group(1)) : Double.NaN;
    }
}
