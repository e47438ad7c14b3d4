package io.streamwright.architecture;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.library.dependencies.SliceAssignment;
import com.tngtech.archunit.library.dependencies.SliceIdentifier;
import io.streamwright.log.client.TransactionalWriter;
import java.util.stream.Stream;

/** Dependencies between packages go one way. */
@AnalyzeClasses(packages = MainClasses.ROOT, importOptions = MainClasses.class)
final class ArrowsTest {
    @ArchTest
    static final ArchRule everyPackage_hasItsPlaceInTheMap = classes()
            .should(Violations.noneOf(
                    "be in a package of the map",
                    type -> PackageMap.rowOf(type.getPackageName()).isPresent()
                            ? Stream.empty()
                            : Stream.of(type.getName() + " is in a package without a row in PackageMap")));

    @ArchTest
    static final ArchRule everyPackage_usesOnlyWhatTheMapAllows =
            classes().should(Violations.noneOf("use only what their package may use", ArrowsTest::forbiddenArrows));

    @ArchTest
    static final ArchRule core_knowsNeitherControlNorChanges = noClasses()
            .that()
            .resideInAnyPackage(Stream.of("task", "transaction", "store", "assign", "log", "loop", "metrics")
                    .map(core -> MainClasses.ROOT + "." + core + "..")
                    .toArray(String[]::new))
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("io.streamwright.control..", "io.streamwright.migration..", "io.streamwright.change..");

    @ArchTest
    static final ArchRule rocksDb_isSeenByStorageOnly = noClasses()
            .that()
            .resideOutsideOfPackages(
                    "io.streamwright.rocksdb",
                    "io.streamwright.store.rocksdb..",
                    "io.streamwright.log.embedded.storage..")
            .and()
            .doNotHaveFullyQualifiedName("io.streamwright.state.RocksDBConfigSetter") // interfaces for user code
            .should()
            .dependOnClassesThat()
            .resideInAPackage("org.rocksdb..");

    @ArchTest
    static final ArchRule kafkasClients_areSeenByOneLogOnly = noClasses()
            .that()
            .resideOutsideOfPackage("io.streamwright.log.kafka..")
            .and()
            .haveSimpleNameNotEndingWith("KafkaClientSupplier") // implemented and extended by users
            .should()
            .dependOnClassesThat()
            .haveNameMatching(
                    "org\\.apache\\.kafka\\.clients\\.(admin\\.(?!AdminClientConfig).*|(producer|consumer)\\.(Kafka|Mock|)"
                            + "(Producer|Consumer))");

    @ArchTest
    static final ArchRule transactionalWriters_areUsedByCommittersOnly = noClasses()
            .that()
            .resideOutsideOfPackages(
                    "io.streamwright.transaction.committer", "io.streamwright.log..", "io.streamwright.testing")
            .and()
            // Tools for an application that is stopped, and the record that precedes its tasks.
            .resideOutsideOfPackages(
                    "io.streamwright.reset..",
                    "io.streamwright.savepoint",
                    "io.streamwright.replay",
                    "io.streamwright.control.topic",
                    "io.streamwright.shadow",
                    "io.streamwright.mend",
                    "io.streamwright.change.command",
                    "io.streamwright.change.shadow")
            .should()
            .dependOnClassesThat()
            .areAssignableTo(TransactionalWriter.class);

    @ArchTest
    static final ArchRule partsOfTheEmbeddedLog_haveNoCycle =
            slices().matching("io.streamwright.log.embedded.(*)..").should().beFreeOfCycles();

    @ArchTest
    static final ArchRule partsOfTheEmbeddedLog_doNotKnowTheWhole = noClasses()
            .that()
            .resideInAPackage("io.streamwright.log.embedded.*..")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("io.streamwright.log.embedded");

    @ArchTest
    static final ArchRule partsOfTheRuntime_haveNoCycle =
            slices().matching("io.streamwright.runtime.(*)..").should().beFreeOfCycles();

    @ArchTest
    static final ArchRule partsOfTheRuntime_knowOnlyItsReports = noClasses()
            .that()
            .resideInAPackage("io.streamwright.runtime.*..")
            .should()
            .dependOnClassesThat()
            .haveNameMatching(
                    "io\\.streamwright\\.runtime\\.(?!(ApplicationRole|AppProgress|ErrorEvent|InstanceStatus|TaskReport|Wait)\\b)[A-Z].*");

    @ArchTest
    static final ArchRule partsOfTheDsl_haveNoCycle =
            slices().matching("io.streamwright.dsl.(*)..").should().beFreeOfCycles();

    @ArchTest
    static final ArchRule classesOfTheStores_haveNoCycle = slices().assignedFrom(new SliceAssignment() {
                @Override
                public SliceIdentifier getIdentifierOf(JavaClass type) {
                    return type.getPackageName().matches("io\\.streamwright\\.store(\\.(memory|records|versioned))?")
                            ? SliceIdentifier.of(type.getName().replaceFirst("\\$.*", ""))
                            : SliceIdentifier.ignore();
                }

                @Override
                public String getDescription() {
                    return "top-level classes of the stores";
                }
            })
            .should()
            .beFreeOfCycles();

    private static Stream<String> forbiddenArrows(JavaClass type) {
        if (PackageMap.rowOf(type.getPackageName()).isEmpty()) {
            return Stream.empty();
        }
        return type.getDirectDependenciesFromSelf().stream()
                .filter(arrow -> isOurs(target(arrow)))
                .filter(arrow ->
                        !PackageMap.mayUse(type.getPackageName(), target(arrow).getPackageName()))
                .map(Dependency::getDescription);
    }

    private static JavaClass target(Dependency arrow) {
        return arrow.getTargetClass().getBaseComponentType();
    }

    private static boolean isOurs(JavaClass type) {
        return type.getPackageName().equals(MainClasses.ROOT)
                || type.getPackageName().startsWith(MainClasses.ROOT + ".");
    }
}
