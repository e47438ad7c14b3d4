package io.streamwright.architecture;

import static java.util.stream.Collectors.toSet;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Iterables;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Every package has a description, is non-null by default, and is exported if it is public. */
final class PackageInfoTest {
    private static final Pattern API = Pattern.compile(
            "io\\.streamwright(\\.(kstream|processor.*|state|query|errors|sink|json|micrometer|runtime|log|drain|mend|replay|reset|savepoint|shadow|testing))?");
    private static final Pattern EXPORT_TO_ALL = Pattern.compile("(?m)^ *exports ([\\w.]+);");

    @Test
    void everyLibraryPackage_saysFirstWhetherItIsApi() {
        List<String> mislabelled = SourceTree.main()
                .filter(SourceFile::isPackageInfo)
                .filter(file -> file.isIn("streams-api/src") || file.isIn("streams-runtime/src"))
                .filter(file -> !file.text()
                        .replaceFirst("^[/*\\s]+", "")
                        .startsWith(API.matcher(file.packageName()).matches() ? "Public API: " : "Internal: "))
                .map(SourceFile::packageName)
                .toList();

        assertThat(mislabelled)
                .as("packages not labelled 'Public API: ' or 'Internal: '")
                .isEmpty();
    }

    @Test
    void everyPackage_hasAPackageInfo() {
        Set<String> described = SourceTree.main()
                .filter(SourceFile::isPackageInfo)
                .map(SourceFile::packageName)
                .collect(toSet());
        Set<String> packages = SourceTree.main().map(SourceFile::packageName).collect(toSet());
        assertThat(described).containsAll(packages);
    }

    @Test
    void everyPackageInfo_isNullMarkedAndDescribesThePackage() {
        List<String> lacking = SourceTree.main()
                .filter(SourceFile::isPackageInfo)
                .filter(file -> !isNullMarked(file) || !file.text().startsWith("/**"))
                .map(file -> file.path().toString())
                .toList();
        assertThat(lacking).isEmpty();
    }

    @ParameterizedTest
    @MethodSource("modulesWithADescriptor")
    void moduleDescriptor_exportsExactlyThePublicPackages(Path module) throws IOException {
        List<String> publicPackages = SourceTree.main()
                .filter(file -> file.isPackageInfo() && moduleOf(file).equals(module))
                .filter(file -> file.text().contains("Public API: "))
                .map(SourceFile::packageName)
                .toList();

        assertThat(EXPORT_TO_ALL
                        .matcher(Files.readString(descriptorOf(module)))
                        .results()
                        .map(export -> export.group(1)))
                .containsExactlyInAnyOrderElementsOf(publicPackages);
    }

    static Stream<Path> modulesWithADescriptor() {
        return SourceTree.main()
                .map(PackageInfoTest::moduleOf)
                .distinct()
                .filter(module -> Files.exists(descriptorOf(module)));
    }

    private static Path moduleOf(SourceFile file) {
        return file.path().subpath(0, Iterables.indexOf(file.path(), Path.of("src")::equals));
    }

    private static Path descriptorOf(Path module) {
        return SourceTree.root().resolve(module).resolve("src/main/module/module-info.java");
    }

    private static boolean isNullMarked(SourceFile file) {
        return file.unit().getPackage().getAnnotations().stream()
                .anyMatch(
                        annotation -> annotation.getAnnotationType().toString().endsWith("NullMarked"));
    }
}
