package io.streamwright.examples.inspect;

import com.google.common.base.Splitter;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.junit.jupiter.api.Assumptions;

/** Finds the programs that some tests need. */
final class Programs {
    private Programs() {}

    /** Returns the first of the names that is on the PATH; if none is, says so and skips the test. */
    static Path requireForTests(String tests, String... names) {
        return Arrays.stream(names)
                .flatMap(name -> Splitter.on(File.pathSeparator)
                        .splitToStream(System.getenv("PATH"))
                        .map(directory -> Path.of(directory, name)))
                .filter(Files::isExecutable)
                .findFirst()
                .orElseGet(() -> {
                    String message = "SKIPPED the " + tests + ": " + names[0] + " is not on the PATH";
                    System.err.println(message);
                    return Assumptions.abort(message);
                });
    }
}
