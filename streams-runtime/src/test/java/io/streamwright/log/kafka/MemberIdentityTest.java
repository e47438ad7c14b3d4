package io.streamwright.log.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

final class MemberIdentityTest {
    @TempDir
    private Path directory;

    @Test
    void idOfAnEarlierRelease_isKeptOverRestarts() throws IOException {
        Files.writeString(directory.resolve("group.instance.id"), "former");

        assertThat(List.of(idIn(directory), idIn(directory))).containsOnly("former");
    }

    @Test
    @DisabledOnOs(OS.WINDOWS)
    void copyHasThePathOfItsOriginal_getsANewIdAndKeepsIt() throws IOException {
        Path home = directory.resolve("app");
        String original = idIn(home);
        Path aside = Files.move(home, directory.resolve("aside"));
        try (Stream<Path> files = Files.walk(aside)) {
            for (Path file : files.toList()) {
                Files.copy(file, home.resolve(aside.relativize(file)), StandardCopyOption.COPY_ATTRIBUTES);
            }
        }

        String ofCopy = idIn(home);

        assertThat(ofCopy).isNotEqualTo(original).isEqualTo(idIn(home));
    }

    private static String idIn(Path home) {
        try (MemberIdentity identity = MemberIdentity.in(home).orElseThrow()) {
            return identity.instanceId();
        }
    }
}
