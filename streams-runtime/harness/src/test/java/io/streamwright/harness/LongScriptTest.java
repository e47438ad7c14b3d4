package io.streamwright.harness;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Runs a copy of {@code .ci/long}, with stand-ins for the programs that it starts. */
@Tag("process")
@EnabledOnOs(OS.LINUX)
final class LongScriptTest {
    private static final Path ROOT = Path.of("../..");

    @TempDir
    Path directory;

    @BeforeEach
    void copyScript() throws IOException {
        write(".ci/long", Files.readString(ROOT.resolve(".ci/long")));
        write("streams-runtime/src/test/java/io/BatchOracleTest.java", "");
        write("streams-runtime/target/quick/long.classpath", "");
        standIn("bin/mvn", "echo building");
        standIn("bin/java", "echo \"$@\"");
        standIn("bin/getconf", "echo 2");
        standIn("examples/run", "echo \"$@\"");
    }

    @Test
    void stepFailsOrLacksAProgram_laterStepsRunFromTheSameBuild() throws Exception {
        standIn("examples/run", "case \"$*\" in *--failing-percent*) exit 3 ;; esac; echo \"$@\"");

        assertThat(run(1, "chaos", "s3", "twin"))
                .containsOnlyOnce("building")
                .contains("--broker-version")
                .containsPattern("chaos +\\d+ s  FAILED\ns3 +\\d+ s  skipped: needs no-weed\ntwin +\\d+ s  ok\n");
    }

    @Test
    void buildFails_noStepRuns() throws Exception {
        standIn("bin/mvn", "exit 1");

        assertThat(run(1, "twin")).containsPattern("build +\\d+ s  FAILED").doesNotContain("twin");
    }

    @Test
    void seedsAreNamed_eachRunsOnceWithoutATimeBudget() throws Exception {
        String output = run(0, "simulation", "-Dseed=10", "-Dseeds=5");

        LongStream seeds = Pattern.compile("-Dseed=(\\d+) -Dseeds=(\\d+) -Dseed.step=2 -cp")
                .matcher(output)
                .results()
                .flatMapToLong(part -> LongStream.iterate(Long.parseLong(part.group(1)), seed -> seed + 2)
                        .limit(Long.parseLong(part.group(2))));
        assertThat(seeds).containsExactlyInAnyOrder(10L, 11L, 12L, 13L, 14L);
        assertThat(output).doesNotContain("-Dseconds");
    }

    @Test
    void firstProcessOfASimulationFails_stepFails() throws Exception {
        standIn("bin/java", "case \"$*\" in *-Dseed=11*) ;; *) exit 1 ;; esac");

        assertThat(run(1, "simulation", "-Dseed=10")).containsPattern("simulation +\\d+ s  FAILED");
    }

    @Test
    void seedOfARunIsRepeated_otherTestsKeepAllTheirSeeds() throws Exception {
        standIn("bin/mvn", "echo maven \"$@\"");

        assertThat(run(0, "--full", "tests", "-Dseed=10"))
                .containsPattern("maven .*-Dshort=false")
                .doesNotContainPattern("maven .*-Dseed");
    }

    @Test
    void mistypedOption_isRefusedBeforeTheBuild() throws Exception {
        assertThat(run(2, "--ful")).startsWith("unknown step or option --ful; the steps are: tests ");
    }

    @Test
    void everyStep_isDescribedInTheHelp() throws Exception {
        String help = run(0, "--help");

        assertThat(run(0, "--list").lines())
                .contains("tests", "s3", "environments")
                .allMatch(step -> help.contains("\n  " + step + ": "));
    }

    private void standIn(String program, String commands) throws IOException {
        write(program, "#!/bin/sh\n" + commands + "\n");
    }

    private void write(String name, String text) throws IOException {
        Path file = directory.resolve(name);
        Files.createDirectories(file.getParent());
        assertThat(Files.writeString(file, text).toFile().setExecutable(true)).isTrue();
    }

    private String run(int exitCode, String... arguments) throws IOException, InterruptedException {
        List<String> command =
                new ArrayList<>(List.of(directory.resolve(".ci/long").toString()));
        command.addAll(List.of(arguments));
        var builder = new ProcessBuilder(command).redirectErrorStream(true);
        builder.environment().put("PATH", directory.resolve("bin") + ":" + System.getenv("PATH"));
        builder.environment().put("JAVA_HOME", directory.toString());
        builder.environment().put("WEED", "no-weed");
        Process process = builder.start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertThat(process.waitFor()).as(output).isEqualTo(exitCode);
        return output;
    }
}
