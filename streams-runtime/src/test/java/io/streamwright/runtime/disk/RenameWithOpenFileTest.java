package io.streamwright.runtime.disk;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.streamwright.process.JavaProcess;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Deleting state in a process that, as on Windows, cannot rename a directory with an open file. */
@Tag("process")
final class RenameWithOpenFileTest {
    private static final Path COMPILER = Path.of("/usr/bin/cc");
    private static final String RENAME = """
            #include <errno.h>
            #include <fcntl.h>
            #include <stdio.h>
            #include <string.h>
            #include <unistd.h>

            int rename(const char *from, const char *to) {
                ssize_t length = strlen(from);
                for (int fd = 0; fd < 1024; fd++) {
                    char link[32], file[4096];
                    sprintf(link, "/proc/self/fd/%d", fd);
                    if (readlink(link, file, sizeof file) > length && !memcmp(file, from, length) && file[length] == '/') {
                        errno = EACCES;
                        return -1;
                    }
                }
                return renameat(AT_FDCWD, from, AT_FDCWD, to);
            }
            """;

    @Test
    @EnabledOnOs(OS.LINUX)
    void onlyTheLockFileIsOpen_stateIsDeleted(@TempDir Path directory) throws IOException, InterruptedException {
        assumeTrue(Files.isExecutable(COMPILER), "no C compiler is installed");
        Path source = Files.writeString(directory.resolve("rename.c"), RENAME);
        String library = directory.resolve("rename.so").toString();
        succeed(new ProcessBuilder(COMPILER.toString(), "-shared", "-fPIC", "-o", library, source.toString()));
        Path state = directory.toRealPath().resolve("app");
        Files.createDirectories(state.resolve("0_0"));
        ProcessBuilder deletion = JavaProcess.prepare(directory, RenameWithOpenFileTest.class, state.toString());
        deletion.environment().put("LD_PRELOAD", library);

        succeed(deletion);

        assertThat(state).doesNotExist();
    }

    private static void succeed(ProcessBuilder command) throws IOException, InterruptedException {
        Process process = command.redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
    }

    public static void main(String[] args) throws IOException {
        var state = new StateDirectory(Path.of(args[0]));
        try (OutputStream open = Files.newOutputStream(state.path().resolve("0_0/rows"))) {
            assertThatThrownBy(state::delete).hasCauseInstanceOf(AccessDeniedException.class);
        }
        state.delete();
    }
}
