package io.streamwright.architecture;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Sets;
import com.google.common.graph.GraphBuilder;
import com.google.common.graph.Graphs;
import com.google.common.graph.MutableGraph;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import java.util.Set;
import java.util.stream.Stream;

/** At most three top-level classes may depend on each other. A nested class counts as its top-level class. */
@AnalyzeClasses(packages = MainClasses.ROOT, importOptions = MainClasses.class)
final class ClassCyclesTest {
    @ArchTest
    static void runtimeTaskAndStore_haveNoCycleOfMoreThanThreeClasses(JavaClasses classes) {
        MutableGraph<String> uses =
                GraphBuilder.directed().allowsSelfLoops(true).build();
        for (JavaClass type :
                classes.that(resideInAnyPackage("..runtime..", "..task..", "..store..", "..control..", "..change.."))) {
            type.getDirectDependenciesFromSelf()
                    .forEach(use -> uses.putEdge(topLevel(type), topLevel(use.getTargetClass())));
        }

        Stream<Set<String>> cycles = uses.nodes().stream()
                .map(type -> Sets.intersection(
                        Graphs.reachableNodes(uses, type), Graphs.reachableNodes(Graphs.transpose(uses), type)));

        assertThat(cycles.distinct()).isNotEmpty().allMatch(cycle -> cycle.size() <= 3);
    }

    private static String topLevel(JavaClass type) {
        return type.getBaseComponentType().getName().replaceFirst("\\$.*", "");
    }
}
