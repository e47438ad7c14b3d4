package io.streamwright.cli.launch;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedOutputStream;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.InputStream;
import java.io.PrintStream;

/** The input and outputs of a command. */
public record StandardStreams(InputStream in, PrintStream out, PrintStream err) {
    /** Returns the streams of this process. Output is UTF-8 and buffered. */
    public static StandardStreams ofProcess() {
        return new StandardStreams(
                System.in,
                new PrintStream(new BufferedOutputStream(new FileOutputStream(FileDescriptor.out)), false, UTF_8),
                System.err);
    }
}
