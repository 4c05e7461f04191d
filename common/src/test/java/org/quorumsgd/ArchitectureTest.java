package org.quorumsgd;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.core.importer.Location;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import java.time.Clock;
import java.time.Instant;
import java.util.Random;
import java.util.concurrent.ThreadLocalRandom;

/** What the algorithms may not know. Their arrows are held with all others, in {@code spark-job}. */
@AnalyzeClasses(packages = "org.quorumsgd", importOptions = ArchitectureTest.MainClasses.class)
final class ArchitectureTest {
    /** ArchUnit's own filter takes the tests for main classes in any folder but {@code target}; bin/test has them in another. */
    static final class MainClasses implements ImportOption {
        @Override
        public boolean includes(Location location) {
            return !location.contains("/test-classes/");
        }
    }

    @ArchTest
    static final ArchRule onlyRandomAndRunKnowChanceAndTheClock = noClasses()
            .that()
            .resideOutsideOfPackages("..quorumsgd.random..", "..quorumsgd.run..")
            .should()
            .dependOnClassesThat()
            .belongToAnyOf(Random.class, ThreadLocalRandom.class, Clock.class)
            .orShould()
            .callMethod(Math.class, "random")
            .orShould()
            .callMethod(System.class, "nanoTime")
            .orShould()
            .callMethod(System.class, "currentTimeMillis")
            .orShould()
            .callMethod(Instant.class, "now")
            .because("a run is a function of configuration, seed, data and number of agents alone");

    @ArchTest
    static final ArchRule commonIsPureJava = noClasses()
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage(
                    "org.apache.spark..", "org.apache.hadoop..", "scala..", "org.nd4j..", "org.deeplearning4j..")
            .because("the algorithms run in one thread, without a cluster");
}
