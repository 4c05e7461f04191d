package org.quorumsgd.training.plan;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.apache.spark.SparkConf;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.ConfigurationLoader;
import org.quorumsgd.config.Keys;
import org.quorumsgd.config.Setting;
import org.quorumsgd.data.image.ImageDataSet;
import org.quorumsgd.data.image.ImageShape;
import org.quorumsgd.data.image.ImageSurvey;
import org.quorumsgd.data.image.NoiseImages;
import org.quorumsgd.platform.resources.Processor;
import org.quorumsgd.random.RandomStreams;

final class ImageRecipeTest {
    private static ImageSurvey photos() {
        NoiseImages images = new NoiseImages(new ImageShape(3, 4, 4), 10, 50_000, new RandomStreams(1));
        return new ImageSurvey(new ImageDataSet("photos", images, images), 3, 224, 224, true, "", true);
    }

    private static Configuration chosen(int gpus) {
        SparkConf spark = new SparkConf(false)
                .setMaster("yarn")
                .set("spark.executor.instances", "4")
                .set("spark.executor.resource.gpu.amount", "" + gpus);

        ImageRecipe recipe = ImageRecipe.of(photos(), ClusterFacts.of(spark, List.of()), Processor.GPU);
        return ConfigurationLoader.fromText(
                Setting.render(recipe.choices(Configuration.defaults())),
                "test",
                List.of("data.format=folder", "data.path=photos"));
    }

    @Test
    void gpusGetLargerMinibatchesLargerImagesAndMoreEpochs() {
        Configuration cpu = chosen(0);
        Configuration gpu = chosen(1);

        assertThat(List.of(cpu, gpu)).map(each -> each.value(Keys.BATCH_SIZE)).containsExactly(32, 128);
        assertThat(cpu.value(Keys.DATA_HEIGHT)).contains(32);
        assertThat(gpu.value(Keys.DATA_HEIGHT)).contains(128);
        assertThat(gpu.value(Keys.EPOCHS)).isGreaterThan(cpu.value(Keys.EPOCHS));
    }

    @ParameterizedTest
    @CsvSource({"4, 4", "200, 10"})
    void withDynamicAllocationTheImagesAndTheMaximumDecide(String maximum, int agents) {
        SparkConf spark = new SparkConf(false)
                .setMaster("yarn")
                .set("spark.dynamicAllocation.enabled", "true")
                .set("spark.dynamicAllocation.maxExecutors", maximum);

        assertThat(ImageRecipe.of(photos(), ClusterFacts.of(spark, List.of()), Processor.CPU)
                        .agents())
                .isEqualTo(agents);
    }
}
