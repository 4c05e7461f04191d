package org.quorumsgd.engine.sharding;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.Serializable;
import java.util.List;
import org.apache.spark.SparkConf;
import org.apache.spark.api.java.JavaSparkContext;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorumsgd.platform.disk.FileRange;
import org.quorumsgd.platform.disk.FileVector;
import org.quorumsgd.vector.HeapVector;
import org.quorumsgd.vector.Slices;
import org.quorumsgd.vector.Vector;
import org.quorumsgd.vector.ZeroVector;

final class SliceFilesTest {
    private static final Vector VALUES = values();

    private static Vector values() {
        float[] values = new float[2 * Slices.LENGTH + 77];
        for (int i = 0; i < values.length; i++) {
            values[i] = i - 0.5f;
        }
        return HeapVector.owning(values);
    }

    private static JavaSparkContext context(String enabled) {
        return new JavaSparkContext(new SparkConf()
                .setMaster("local")
                .setAppName("slices")
                .set("spark.ui.enabled", "false")
                .set("spark.driver.host", "127.0.0.1")
                .set("spark.authenticate", "true")
                .set(enabled, "true"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"spark.authenticate", "spark.network.crypto.enabled", "spark.io.encryption.enabled"})
    void sparksOwnServerSendsSlicesUntilTheirGroupIsFreed(String enabled) {
        try (JavaSparkContext context = context(enabled)) {
            SliceBlocks.Holder here = SliceBlocks.Holder.here();
            int group = context.sc().newRddId();
            DriverVector.offer(group, VALUES);
            Vector remote = new ShardedVector(
                    group, 0, VALUES.length(), List.of(new SliceBlocks.Holder("other", here.host(), here.port())));

            assertThat(SliceFiles.here().isUsable()).isEqualTo(!enabled.contains(".io."));
            assertThat(remote.copy().sameBits(VALUES)).isTrue();

            SliceId.free(context.env().blockManager().master(), group, true);
            DriverVector.offer(context.sc().newRddId(), VALUES);
            assertThatThrownBy(remote::copy).isInstanceOf(ShardsLostException.class);
        }
    }

    @Test
    void aVectorOfTheDriverTravelsByItsAddressAndOutlivesItsContext() {
        Vector kept = DriverVector.of(VALUES);
        for (int application = 0; application < 2; application++) {
            try (JavaSparkContext context = context("spark.authenticate")) {
                assertThat(Order.pack((Serializable) kept)).hasSizeLessThan(1000);
                assertThat(context.parallelize(List.of(0))
                                .map(task -> kept.sameBits(VALUES))
                                .first())
                        .isTrue();
            }
        }
    }

    @Test
    void aFileSurvivesAnInterruptAndIsReusedOnlyAfterItsLastUser() {
        FileVector first = FileVector.of(VALUES);
        FileRange sending = new FileRange(first, 0, 1);
        Thread.currentThread().interrupt();
        assertThat(first.sameBits(VALUES)).isTrue();
        assertThat(Thread.interrupted()).isTrue();
        first.close();

        try (FileVector second = FileVector.of(VALUES)) {
            assertThat(second.path()).isNotEqualTo(first.path());
            assertThat(second.squaredDistance(new ZeroVector(VALUES.length())))
                    .isEqualTo(VALUES.squaredDistance(VALUES.zeros()));
        }
        sending.release();

        assertThatThrownBy(() -> first.slice(0)).hasMessage("The vector has been closed");
    }
}
