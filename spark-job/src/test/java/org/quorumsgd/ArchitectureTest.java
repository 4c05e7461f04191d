package org.quorumsgd;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.Architectures.layeredArchitecture;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.importer.ImportOption.DoNotIncludeTests;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.library.Architectures.LayeredArchitecture;
import java.io.ObjectInputFilter;
import java.io.ObjectInputStream;
import java.time.Clock;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ThreadLocalRandom;

/** The arrows of the Spark half of the project, and which package alone may know which of the large libraries. */
@AnalyzeClasses(packages = "org.quorumsgd", importOptions = DoNotIncludeTests.class)
final class ArchitectureTest {
    @ArchTest
    static final ArchRule packagesDependOnlyWhereTheArrowsPoint = arrows(
            layeredArchitecture()
                    .consideringOnlyDependenciesInAnyPackage("org.quorumsgd..")
                    .ensureAllClassesAreContainedInArchitecture(),
            "page",
            "compat",
            "drawing -> run",
            "report -> page drawing config run",
            "export -> drawing report config run",
            "nights -> report config run",
            "data -> random config",
            "learning -> agent vector random config data",
            "table -> compat random config data learning",
            "dl4j.prepared -> agent vector config learning",
            "dl4j -> agent vector random config data learning run dl4j.prepared",
            "dl4j.spark -> agent config coupling ensemble optimise quorum random schedule vector dl4j engine",
            "torch -> agent vector random config data learning",
            "engine -> compat agent asynchronous compress config coupling ensemble optimise simulate vector event",
            "event -> run",
            "ui -> compat event page run",
            "files -> agent asynchronous config coupling decentralized ensemble quorum run schedule vector export nights report",
            "tracking -> config run report files",
            "bench -> contender run",
            "driver -> compat",
            "experiment -> agent asynchronous compress config coupling decentralized ensemble measure optimise problem quorum random"
                    + " run schedule theory vector data learning table dl4j torch engine files score",
            "score -> compat agent config data dl4j files learning random run table torch vector",
            "ml -> agent config driver files run score session",
            "preflight -> config experiment",
            "session -> agent asynchronous config coupling decentralized ensemble measure random run schedule vector engine event ui"
                    + " files tracking driver experiment preflight",
            "batch -> config run files nights report driver experiment session",
            "simulation -> config random run schedule simulate vector engine files driver session",
            "suite -> compat agent config contender coupling ensemble measure run simulate vector bench dl4j torch engine experiment score session simulation ml random asynchronous data learning driver files",
            "cli -> compat config contender run data report export nights files bench driver experiment preflight session batch simulation"
                    + " suite score");

    @ArchTest
    static final ArchRule noPackagesFormACycle =
            slices().matching("org.quorumsgd.(*)..").should().beFreeOfCycles();

    @ArchTest
    static final ArchRule onlyTheAdapterKnowsDeeplearning4j = noClasses()
            .that()
            .resideOutsideOfPackage("..quorumsgd.dl4j..")
            .and()
            // Deeplearning4j looks its oneDNN switch up under this name.
            .resideOutsideOfPackage("org.nd4j..")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("org.nd4j..", "org.deeplearning4j..");

    @ArchTest
    static final ArchRule onlyTheAdapterKnowsTorch = noClasses()
            .that()
            .resideOutsideOfPackage("..quorumsgd.torch..")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("org.bytedeco.pytorch..");

    @ArchTest
    static final ArchRule onlyTheseRoomsKnowSpark = noClasses()
            .that()
            .resideOutsideOfPackages(
                    "..quorumsgd.engine..",
                    "..quorumsgd.table..",
                    "..quorumsgd.compat..",
                    "..quorumsgd.event..",
                    "..quorumsgd.ui..",
                    "..quorumsgd.driver..",
                    "..quorumsgd.experiment..",
                    "..quorumsgd.preflight..",
                    "..quorumsgd.session..",
                    "..quorumsgd.batch..",
                    "..quorumsgd.simulation..",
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
            .resideOutsideOfPackage("..quorumsgd.compat..")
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
                    "..quorumsgd.session..",
                    "..quorumsgd.batch..",
                    "..quorumsgd.simulation..",
                    "..quorumsgd.suite..",
                    "..quorumsgd.cli..",
                    "..quorumsgd.ml..",
                    "..quorumsgd.dl4j.spark..")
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

    /** One line a package: its name, an arrow, and the packages of ours that it may use. Those of {@code common} have theirs there. */
    private static ArchRule arrows(LayeredArchitecture architecture, String... lines) {
        List<List<String>> rooms = Arrays.stream(lines)
                .map(line -> List.of(line.split(" -> | ", -1)))
                .toList();
        LayeredArchitecture rule = architecture;
        for (String name : rooms.stream().flatMap(List::stream).distinct().toList()) {
            // The training master is for Spark 3.5 alone.
            rule = (name.equals("dl4j.spark") ? rule.optionalLayer(name) : rule.layer(name))
                    .definedBy("org.quorumsgd." + name);
        }
        for (List<String> room : rooms) {
            String[] targets = room.subList(1, room.size()).toArray(String[]::new);
            LayeredArchitecture.LayerDependencySpecification layer = rule.whereLayer(room.get(0));
            rule = targets.length == 0 ? layer.mayNotAccessAnyLayer() : layer.mayOnlyAccessLayers(targets);
        }
        return rule;
    }
}
