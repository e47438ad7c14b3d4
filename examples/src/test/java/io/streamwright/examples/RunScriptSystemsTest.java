package io.streamwright.examples;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The arguments that {@code examples/run} gives to Java, with stand-ins for each system's programs. */
@Timeout(60)
@Tag("process")
final class RunScriptSystemsTest {
    private static final String BUILDING = "building the examples, which takes a moment ...";

    private Path programs;
    private Path checkout;

    @BeforeEach
    void install(@TempDir Path directory) throws IOException {
        checkout = directory.toRealPath().resolve("my checkout");
        Files.copy(
                Path.of("run"),
                Files.createDirectories(checkout.resolve("examples")).resolve("run"));
        programs = Files.createDirectories(directory.resolve("Program Files/bin"));
        standIn("java", "printf '%s\\n' \"$@\"");
        standIn("cygpath", "[ \"$1\" = -m ] && echo \"C:$2\"");
        standIn("mvn", "printf library.jar >examples/target/quick/run.classpath");
    }

    @ParameterizedTest
    @CsvSource({"Linux,'',:", "Darwin,'',:", "MINGW64_NT-10.0,C:,;", "MSYS_NT-10.0,C:,;", "CYGWIN_NT-10.0,C:,;"})
    void checkoutWithASpace_javaGetsThePathsOfItsSystem(String system, String drive, String separator)
            throws Exception {
        String home = drive + checkout;
        String classPath = String.join(
                separator,
                home + "/examples/target/quick/classes",
                "library.jar",
                home + "/streams-runtime/harness/target/quick/classes",
                home + "/streams-runtime/harness/jobs/target/quick/classes");

        assertThat(runOn(system)).contains("-Dstreamwright.home=" + home).containsSequence("-cp", classPath);
    }

    @Test
    void checkoutBuiltOnAnotherSystem_isRebuiltOnce() throws Exception {
        runOn("MINGW64_NT-10.0");

        assertThat(runOn("Linux")).contains(BUILDING);
        assertThat(runOn("Linux")).doesNotContain(BUILDING);
    }

    @Test
    void deviceAsStandardInput_isNotInputForTheJob() throws Exception {
        assertThat(runOn("MINGW64_NT-10.0")).contains("-Dstreamwright.redirected=false");
    }

    private List<String> runOn(String system) throws IOException, InterruptedException {
        standIn("uname", "echo " + system);
        ProcessBuilder builder = new ProcessBuilder("bash", "examples/run", "word-count")
                .directory(checkout.toFile())
                .redirectInput(new File("/dev/zero")) // not /dev/null, which this process may have as its own input
                .redirectErrorStream(true);
        builder.environment().clear();
        builder.environment().put("JAVA_HOME", programs.getParent().toString());
        builder.environment().put("PATH", programs + File.pathSeparator + System.getenv("PATH"));
        Process process = builder.start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
        return output.lines().toList();
    }

    private void standIn(String name, String command) throws IOException {
        Path program = Files.writeString(programs.resolve(name), "#!/bin/sh\n" + command + "\n");
        assertThat(program.toFile().setExecutable(true)).isTrue();
    }
}
