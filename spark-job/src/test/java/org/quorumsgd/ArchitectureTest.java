package org.quorumsgd;

import static com.tngtech.archunit.core.domain.JavaCall.Predicates.target;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.type;
import static com.tngtech.archunit.core.domain.properties.HasName.Predicates.nameMatching;
import static com.tngtech.archunit.core.domain.properties.HasOwner.Predicates.With.owner;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.Architectures.layeredArchitecture;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ImportOption.DoNotIncludeTests;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.library.Architectures.LayeredArchitecture;
import java.io.IOException;
import java.io.ObjectInputFilter;
import java.io.ObjectInputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ThreadLocalRandom;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.commons.lang3.StringUtils;
import org.quorumsgd.config.StatedSettings;

/** The arrows of the project, and which package alone may know which of the large libraries. */
@AnalyzeClasses(packages = "org.quorumsgd", importOptions = DoNotIncludeTests.class)
final class ArchitectureTest {
    /** The packages of {@code common} that the released manual names, and so lie side by side. Any other area is one package with all below it. */
    private static final Map<String, String> GROUPS = Map.of(
            "formats", "config migration run values",
            "algorithms",
                    "vector random schedule optimise coupling compress quorum agent measure theory problem simulate rule algorithm ensemble asynchronous decentralized",
            "model", "model predict selection",
            "benchmarks", "bench contender suite");

    /** Each area, with those that it may use beside the formats. They all stand above it. */
    private static final String IMPORTS = """
            formats:
            algorithms:
            model:      algorithms
            report:     algorithms
            platform:   algorithms
            event:
            ui:         event platform report
            data:       algorithms model platform
            store:      algorithms model platform report
            engine:     algorithms model platform event
            dl4j:       algorithms model platform store engine
            backend:    algorithms model platform data store engine dl4j
            score:      algorithms model platform report data store engine backend
            training:   algorithms model platform report event ui data store engine dl4j backend score
            ml:         algorithms model platform report event data store backend score training
            cli:        model platform report data store backend score training
            benchmarks: algorithms model platform data store engine dl4j backend score training ml cli
            """;

    @ArchTest
    static void areasUseOnlyWhatTheyMay(JavaClasses classes) {
        LayeredArchitecture rule = layeredArchitecture()
                .consideringOnlyDependenciesInAnyPackage("org.quorumsgd..")
                .ensureAllClassesAreContainedInArchitecture();
        for (String line : IMPORTS.lines().toList()) {
            String area = StringUtils.substringBefore(line, ":");
            // Only the module tarball has the benchmarks on its class path.
            rule = (area.equals("benchmarks") ? rule.optionalLayer(area) : rule.layer(area))
                    .definedBy(packages(area))
                    .whereLayer(area)
                    .mayOnlyAccessLayers(StringUtils.split("formats " + StringUtils.substringAfter(line, ":")));
        }
        rule.check(classes);
    }

    @ArchTest
    static final ArchRule noPackagesFormACycle =
            slices().matching("org.quorumsgd.(**)").should().beFreeOfCycles();

    @ArchTest
    static final ArchRule noTopLevelPackagesFormACycle =
            slices().matching("org.quorumsgd.(*)..").should().beFreeOfCycles();

    @ArchTest
    static final ArchRule ofTheAlgorithmsOnlyTheNamedOnesReadTheFormats = noClasses()
            .that()
            .resideInAnyPackage(packages("algorithms"))
            .and()
            .resideOutsideOfPackage("org.quorumsgd.algorithm")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage(packages("formats"));

    @ArchTest
    static final ArchRule onlyTheAdapterKnowsDeeplearning4j = noClasses()
            .that()
            .resideOutsideOfPackage("..quorumsgd.dl4j..")
            .and()
            // Deeplearning4j looks its oneDNN switch up under this name.
            .resideOutsideOfPackage("org.nd4j..")
            .should()
            .dependOnClassesThat(resideInAnyPackage("org.nd4j..", "org.deeplearning4j..", "onnx.."));

    @ArchTest
    static final ArchRule onlyTheAdapterKnowsTorch = noClasses()
            .that()
            .resideOutsideOfPackage("..quorumsgd.backend.torch..")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("org.bytedeco.pytorch..");

    @ArchTest
    static final ArchRule onlyTheseRoomsKnowTheNativeBackends = noClasses()
            .that()
            .resideOutsideOfPackages(
                    "..quorumsgd.dl4j..",
                    "..quorumsgd.backend.torch..",
                    "..quorumsgd.backend.saved..",
                    "..quorumsgd.training.workload..",
                    "..quorumsgd.suite..")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("..quorumsgd.dl4j..", "..quorumsgd.backend.torch..")
            .because("the core jar lacks their libraries");

    @ArchTest
    static final ArchRule onlyTheseRoomsKnowSpark = noClasses()
            .that()
            .resideOutsideOfPackages(
                    "..quorumsgd.engine..",
                    "..quorumsgd.platform.disk..",
                    "..quorumsgd.platform.resources..",
                    "..quorumsgd.data.table..",
                    "..quorumsgd.data.split..",
                    "..quorumsgd.training.gate..",
                    "..quorumsgd.training.delivery..",
                    "..quorumsgd.data.arrow..",
                    "..quorumsgd.backend.python..",
                    "..quorumsgd.data.reading..",
                    "..quorumsgd.data.init..",
                    "..quorumsgd.platform.compat..",
                    "..quorumsgd.event..",
                    "..quorumsgd.ui..",
                    "..quorumsgd.platform.driver..",
                    "..quorumsgd.training.workload..",
                    "..quorumsgd.training.preflight..",
                    "..quorumsgd.training.plan..",
                    "..quorumsgd.training.session..",
                    "..quorumsgd.training.batch..",
                    "..quorumsgd.training.simulation..",
                    "..quorumsgd.suite..",
                    "..quorumsgd.score..",
                    "..quorumsgd.ml..",
                    "..quorumsgd.cli..",
                    "..quorumsgd.dl4j.spark..")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("org.apache.spark..", "org.deeplearning4j.spark..");

    @ArchTest
    static final ArchRule onlyCompatKnowsScalaXmlAndServlets = noClasses()
            .that()
            .resideOutsideOfPackage("..quorumsgd.platform.compat..")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("scala.xml..", "javax.servlet..", "jakarta.servlet..")
            .because("Spark 4 renames both");

    @ArchTest
    static final ArchRule onlyRandomAndRunKnowChanceAndTheDate = noClasses()
            .that()
            .resideOutsideOfPackages("..quorumsgd.random..", "..quorumsgd.run..")
            .should()
            .dependOnClassesThat()
            .belongToAnyOf(Random.class, ThreadLocalRandom.class, Clock.class)
            .orShould()
            .callMethod(Math.class, "random")
            .orShould()
            .callMethod(System.class, "currentTimeMillis")
            .because("a run is a function of configuration, seed, data and number of agents alone");

    @ArchTest
    static final ArchRule onlyTheseRoomsMeasureTime = noClasses()
            .that()
            .resideOutsideOfPackages(
                    "..quorumsgd.random..",
                    "..quorumsgd.run..",
                    "..quorumsgd.engine..",
                    "..quorumsgd.bench..",
                    "..quorumsgd.training.session..",
                    "..quorumsgd.training.batch..",
                    "..quorumsgd.training.simulation..",
                    "..quorumsgd.suite..",
                    "..quorumsgd.cli..",
                    "..quorumsgd.ml..",
                    "..quorumsgd.dl4j.spark..")
            .and() // These only decide who writes.
            .haveNameNotMatching(".*\\.store\\.(WriterLock|Holder|GrowingTable)")
            .and() // This only tells whether a page is open.
            .haveNameNotMatching(".*\\.ui\\.TabData")
            .should()
            .callMethod(System.class, "nanoTime")
            .orShould()
            .callMethod(Instant.class, "now")
            .because("times go into reports only, never into results");

    @ArchTest
    static final ArchRule nothingReadFromDiskMakesObjectsOfItsOwnChoice = noClasses()
            .should()
            .dependOnClassesThat()
            .belongToAnyOf(ObjectInputStream.class, ObjectInputFilter.class)
            .orShould()
            .dependOnClassesThat()
            .haveFullyQualifiedName("com.fasterxml.jackson.databind.ObjectMapper$DefaultTyping")
            .orShould()
            .dependOnClassesThat()
            .resideInAnyPackage("com.fasterxml.jackson.databind.jsontype..")
            .orShould()
            .dependOnClassesThat()
            .haveFullyQualifiedName("com.fasterxml.jackson.annotation.JsonTypeInfo")
            .because("files come from anyone; Java serialization is for Spark's tasks alone, and Spark does it");

    @ArchTest
    static final ArchRule onlyPlanningResolvesWhatTheUserHasStated = noClasses()
            .that()
            .resideOutsideOfPackages(
                    "..quorumsgd.config..", "..quorumsgd.training.plan..", "..quorumsgd.training.workload..")
            .should()
            .callMethodWhere(target(owner(type(StatedSettings.class)))
                    .and(target(nameMatching("for[A-Z].*|withChoicesOf|resuming"))))
            .because("a run executes the configuration that check has shown");

    /** A reader that branched on a version would keep an earlier release's code alive. */
    @ArchTest
    static void onlyMigrationsLookAtTheVersionOfAFile(JavaClasses classes) throws IOException {
        Pattern looks = Pattern.compile("(path|get|required|has|hasNonNull|at)\\(\"/?(format|version|behaviour)\"\\)"
                + "|\\b(format|version)(\\(\\))? *(<|>|<=|>=|==|!=) *(\\d|FORMAT|VERSION|StoredFile)");
        List<Path> sources = new ArrayList<>();
        for (String module : List.of("common", "notebooks-export", "spark-job")) {
            try (Stream<Path> files = Files.walk(Path.of("..", module, "src", "main", "java"))) {
                files.filter(Files::isRegularFile).forEach(sources::add);
            }
        }
        List<String> looking = new ArrayList<>();
        for (Path source : sources) {
            if (looks.matcher(Files.readString(source)).find()) {
                looking.add(source.getFileName().toString());
            }
        }
        assertThat(looking)
                .contains("ManifestMigration.java")
                .allMatch(name ->
                        name.endsWith("Migration.java") || name.equals("MlflowServer.java")); // of a registered model
    }

    private static String[] packages(String area) {
        return Stream.of(GROUPS.getOrDefault(area, area).split(" "))
                .map(name -> "org.quorumsgd." + name + "..")
                .toArray(String[]::new);
    }
}
