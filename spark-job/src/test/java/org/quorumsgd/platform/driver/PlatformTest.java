package org.quorumsgd.platform.driver;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.quorumsgd.platform.compat.SparkLine;

class PlatformTest {
    private static final String SPARK = SparkLine.SPARK + ".1-amzn-0";
    private static final String SCALA = SparkLine.SCALA + ".18";

    @Test
    void aJavaThatIsTooNewForHadoopIsNamedBesideThoseThatSuit() {
        assertThat(Platform.problems(25, SPARK, SCALA, "3.4.2"))
                .singleElement()
                .asString()
                .startsWith("Invalid JAVA_HOME: ")
                .endsWith(" is Java 25 (expected Java 17 or 21 for the Hadoop 3.4.2 of this Spark)");
        assertThat(Platform.problems(21, SPARK, SCALA, "3.3.4")).isEmpty();
        assertThat(Platform.problems(25, SPARK, SCALA, "3.5.0")).isEmpty();
    }

    @Test
    void anUnsuitableSparkIsNamed() {
        assertThat(Platform.problems(17, "3.4.4", "2.12.17", "3.3.4"))
                .singleElement()
                .asString()
                .startsWith(
                        "Invalid SPARK_HOME: Spark 3.4.4 built for Scala 2.12.17 (expected Spark " + SparkLine.SPARK);
        assertThat(Platform.problems(17, "3.5.5", "2.13.8", "3.3.4")).hasSize(1);
        assertThat(Platform.problems(17, "3.5.5", "2.12.18", "3.3.4").size()
                        + Platform.problems(17, "4.0.1", "2.13.16", "3.4.1").size())
                .as("a jar is for one of them")
                .isOne();
    }

    @Test
    void whatATestRunsOnSuits() throws IOException {
        assertThat(Platform.prepare()).isEmpty();
    }
}
