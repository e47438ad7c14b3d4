package io.streamwright.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.reflect.TypeToken;
import com.tngtech.archunit.core.domain.AccessTarget;
import com.tngtech.archunit.core.domain.AccessTarget.CodeUnitAccessTarget;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import io.streamwright.environment.IsolatedLoader;
import java.io.IOException;
import java.lang.reflect.Executable;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Every reference in the library also resolves in the environments that the tests do not run in. */
@AnalyzeClasses(packages = MainClasses.ROOT, importOptions = MainClasses.class)
final class LinkageTest {
    @ArchTest
    static void oldestDependencies_haveEverythingThatIsUsed(JavaClasses classes) throws Exception {
        Set<String> missing = new TreeSet<>();
        try (var oldest = new IsolatedLoader()) {
            for (JavaClass type : classes) {
                if (type.getSimpleName().equals("VersionedCalls")) {
                    continue;
                }
                var _ = oldest.loadClass(type.getName()).getDeclaredMethods(); // runs the bytecode verifier
                for (var literal : type.getReferencedClassObjects()) {
                    Class.forName(literal.getValue().getName(), false, oldest);
                }
                for (var check : type.getInstanceofChecks()) {
                    Class.forName(check.getRawType().getName(), false, oldest);
                }
                for (var access : type.getAccessesFromSelf()) {
                    String owner = access.getTargetOwner().getName();
                    if ((owner.startsWith("org.") || owner.startsWith("com."))
                            && !has(oldest.loadClass(owner), access.getTarget())) {
                        missing.add(access.getDescription());
                    }
                }
            }
        }
        assertThat(missing).isEmpty();
    }

    @ArchTest
    static void moduleDescriptors_coverWhatTheRuntimeUses(JavaClasses classes) throws IOException {
        String api = Files.readString(Path.of("../streams-api/src/main/module/module-info.java"));
        String runtime = Files.readString(Path.of("src/main/module/module-info.java"));
        List<JavaClass> used = classes.stream()
                .filter(type -> !isInApi(type))
                .flatMap(type -> type.getDirectDependenciesFromSelf().stream())
                .map(dependency -> dependency.getTargetClass().getBaseComponentType())
                .distinct()
                .toList();
        for (JavaClass type : used) {
            if (isInApi(type)) {
                assertThat(api).containsPattern("exports " + type.getPackageName() + "[ ;]");
            }
            Module module = type.reflect().getModule();
            if (module.isNamed() && !module.getName().equals("java.base")) {
                assertThat(runtime).contains("requires " + module.getName() + ";");
            }
        }
    }

    private static boolean isInApi(JavaClass type) {
        return type.getSource()
                .filter(source -> source.getUri().toString().contains("/streams-api/"))
                .isPresent();
    }

    private static boolean has(Class<?> owner, AccessTarget target) {
        if (!(target instanceof CodeUnitAccessTarget call)) {
            return Arrays.stream(owner.getFields())
                    .anyMatch(field -> field.getName().equals(target.getName()));
        }
        Stream<? extends Executable> candidates = call.getName().equals("<init>")
                ? Arrays.stream(owner.getDeclaredConstructors())
                : Stream.<Class<?>>concat(Stream.of(Object.class), TypeToken.of(owner).getTypes().rawTypes().stream())
                        .flatMap(type -> Arrays.stream(type.getDeclaredMethods()))
                        .filter(method -> method.getName().equals(call.getName()))
                        .filter(method -> method.getReturnType()
                                .getName()
                                .equals(call.getRawReturnType().getName()));
        List<String> parameters =
                call.getRawParameterTypes().stream().map(JavaClass::getName).toList();
        return candidates.anyMatch(candidate -> Arrays.stream(candidate.getParameterTypes())
                .map(Class::getName)
                .toList()
                .equals(parameters));
    }
}
