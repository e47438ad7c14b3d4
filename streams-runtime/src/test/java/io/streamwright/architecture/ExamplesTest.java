package io.streamwright.architecture;

import static java.util.stream.Collectors.toSet;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.source.tree.ImportTree;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/**
 * The examples and the harness use only the public API, except to inject faults into the embedded coordinator. Their
 * imports are checked, because they are compiled after this module.
 */
final class ExamplesTest {
    @Test
    void examples_useOnlyThePublicApi() {
        List<String> forbidden = SourceTree.main()
                .filter(file -> file.isIn("examples") || file.isIn("streams-runtime/harness"))
                .flatMap(file -> file.unit().getImports().stream()
                        .map(line -> packageOf(line))
                        .filter(name ->
                                name.startsWith(MainClasses.ROOT) && !PackageMap.mayUse(file.packageName(), name))
                        .map(name -> file.path() + " imports " + name))
                .toList();
        assertThat(forbidden).isEmpty();
    }

    @Test
    void examples_importNoInternalPackageBelowAPublicOne() {
        Set<String> internal = SourceTree.main()
                .filter(file -> file.isPackageInfo() && file.text().contains("Internal: "))
                .filter(file -> file.isIn("streams-api/src") || file.isIn("streams-runtime/src"))
                .map(SourceFile::packageName)
                .collect(toSet());

        assertThat(SourceTree.main()
                        .filter(file ->
                                file.isIn("examples") && !file.packageName().endsWith(".handlers.coordinator"))
                        .flatMap(file -> file.unit().getImports().stream().map(line -> packageOf(line))))
                .isNotEmpty()
                .doesNotContainAnyElementsOf(internal);
    }

    /** Cuts an import at the first name that is no package's: {@code a.b.Type.NESTED} to {@code a.b}. */
    private static String packageOf(ImportTree line) {
        return line.getQualifiedIdentifier().toString().replaceFirst("\\.[A-Z*].*", "");
    }
}
