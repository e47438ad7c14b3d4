package io.streamwright.testing;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Selects the cases of a long parameterized test that a normal build runs. The choice depends on the commit, so that all
 * cases get their turn. {@code -Dshare=N} repeats a choice, and the {@linkplain LongRuns long run} has all cases.
 */
public final class QuickShare {
    private static final int SEED =
            Optional.ofNullable(Integer.getInteger("share")).orElseGet(() -> seedOf(Path.of(".")));

    private QuickShare() {}

    /** Deals the cases into {@code shares} in turn, and returns those of one. */
    public static <T> Stream<T> of(Stream<T> cases, int share, int shares) {
        if (LongRuns.isLong()) {
            return cases;
        }
        System.out.printf("running one of %d shares of the cases; -Dshare=%d repeats it%n", shares, SEED);
        List<T> all = cases.toList();
        return IntStream.range(0, all.size())
                .filter(index -> Math.floorMod((long) index + SEED, shares) == share)
                .mapToObj(all::get);
    }

    /** Returns the first seven digits of a module's commit. Without git or a repository, the size of its sources stands in. */
    static int seedOf(Path module) {
        return commitOf(module)
                .map(commit -> Integer.parseInt(commit, 0, 7, 16))
                .orElseGet(() -> sizeOf(module.resolve("src")));
    }

    private static Optional<String> commitOf(Path module) {
        try {
            Process git = new ProcessBuilder("git", "rev-parse", "HEAD")
                    .directory(module.toFile())
                    .redirectError(ProcessBuilder.Redirect.DISCARD)
                    .start();
            String commit = new String(git.getInputStream().readAllBytes(), UTF_8);
            return git.onExit().join().exitValue() == 0 ? Optional.of(commit) : Optional.empty();
        } catch (IOException notInstalled) {
            return Optional.empty();
        }
    }

    private static int sizeOf(Path sources) {
        try (Stream<Path> files = Files.walk(sources)) {
            return Math.toIntExact(files.filter(Files::isRegularFile)
                    .mapToLong(file -> file.toFile().length())
                    .sum());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
