package io.streamwright.benchmarks;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;

/** Measures the threads of another JVM's JIT compiler, on Linux. */
final class CompilerThreads {
    private CompilerThreads() {}

    /** Returns the CPU time that they have taken, in seconds; NaN if the system does not tell. */
    static double cpuSeconds(long pid) {
        double nanos = 0;
        try (DirectoryStream<Path> threads = Files.newDirectoryStream(Path.of("/proc", Long.toString(pid), "task"))) {
            for (Path thread : threads) {
                nanos += nanosIfCompiler(thread);
            }
        } catch (IOException unknown) {
            return Double.NaN;
        }
        return nanos / 1e9;
    }

    private static long nanosIfCompiler(Path thread) throws IOException {
        try {
            if (!Files.readString(thread.resolve("comm")).contains("CompilerThre")) {
                return 0;
            }
            String times = Files.readString(thread.resolve("schedstat"));
            return Long.parseLong(times.substring(0, times.indexOf(' ')));
        } catch (IOException e) {
            if (Files.exists(thread)) {
                throw e;
            }
            return 0; // it has just ended
        }
    }
}
