package org.quorumsgd.engine;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.spark.SparkConf;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class DecommissioningWarningTest {
    @ParameterizedTest
    @CsvSource({
        "yarn, true, true, true",
        "yarn, true, false, false",
        "yarn, false, true, false",
        "spark://master:7077, true, true, false"
    })
    void onlyYarnWithTheShuffleServiceIgnoresTheSetting(String master, String enabled, String service, boolean warns) {
        SparkConf conf = new SparkConf(false)
                .setMaster(master)
                .set("spark.decommission.enabled", enabled)
                .set("spark.shuffle.service.enabled", service);

        assertThat(Decommissioning.warning(conf).isPresent()).isEqualTo(warns);
    }
}
