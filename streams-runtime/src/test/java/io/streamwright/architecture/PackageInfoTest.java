package io.streamwright.architecture;

import static java.util.stream.Collectors.toSet;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Every package has a description and is non-null by default. */
final class PackageInfoTest {
    private static final Pattern API = Pattern.compile(
            "io\\.streamwright(\\.(kstream|processor.*|state|query|errors|sink|json|micrometer|runtime|log|drain|replay|reset|savepoint|shadow|testing))?");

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

    private static boolean isNullMarked(SourceFile file) {
        return file.unit().getPackage().getAnnotations().stream()
                .anyMatch(
                        annotation -> annotation.getAnnotationType().toString().endsWith("NullMarked"));
    }
}
