package org.quorumsgd.data.table.scan;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.apache.spark.sql.SparkSession;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.ConfigurationLoader;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.data.reading.Precedent;
import org.quorumsgd.data.table.LocalSession;
import org.quorumsgd.data.table.TableData;
import org.quorumsgd.data.table.select.TablePlan;
import org.quorumsgd.model.features.Column;
import org.quorumsgd.model.features.LabelStatistics;
import org.quorumsgd.model.features.Preprocessing;
import org.quorumsgd.platform.io.HadoopFiles;

final class VocabulariesTest {
    /** Eight classes and three ids leave room for 38,835 values each. The first thousand of the 60,000 have a fourth row. */
    @Tag("slow")
    @Test
    void onlyValuesWithStatisticsReachTheDriver(@TempDir Path directory) {
        SparkSession session = LocalSession.open();
        try {
            session.sql(
                            "SELECT abs(hash(id)) % 8 y, concat('a', id % 60000) a, concat('b', id % 100) b, id % 60000 code, sin(id) x FROM range(0, 301000, 1, 3)")
                    .createOrReplaceTempView("ids");
            Configuration configuration = ConfigurationLoader.fromText("""
                    model.preset = table, agents = 2
                    data { table = ids, label-column = y, test-fraction = 0, validation-fraction = 0, column-kinds = ["b=id", "code=id"] }
                    """, "test", List.of());
            Vocabularies found = TableSource.scan(
                            session, TablePlan.of(configuration), Precedent.NONE, Optional.empty())
                    .statistics()
                    .vocabularies();
            session.table("ids").repartition(2).localCheckpoint().createOrReplaceTempView("ids");
            Preprocessing model = TableData.open(session, configuration)
                    .deal(session, HadoopFiles.ofClassPath(), directory.toString())
                    .table()
                    .preprocessing();

            assertThat(found.collected().values())
                    .hasSize(2)
                    .allSatisfy(values -> assertThat(values.size()).isCloseTo(38_835, within(500)));
            Column id = model.columns().get(0);
            assertThat(found.counts(new Slot(0, 0)).keySet().containsAll(id.categories()))
                    .as("the same in other partitions")
                    .isTrue();
            assertThat(id.categories()).hasSizeGreaterThan(38_000).contains("a0", "a500", "a999");
            assertThat(id.pooledShare())
                    .isEqualTo(5.0 * (60_000 - id.categories().size()) / 301_000);
            assertThat(model.derived())
                    .filteredOn(each ->
                            each instanceof LabelStatistics && each.sources().size() == 1)
                    .hasSize(3)
                    .allSatisfy(each -> assertThat(((LabelStatistics) each).keys().length)
                            .isEqualTo(model.allColumns()
                                    .get(each.sources().get(0))
                                    .categories()
                                    .size()));
        } finally {
            session.stop();
        }
    }

    @Test
    void categoriesThatCannotFitAreRefusedByName() {
        List<VocabularyMemory> columns =
                List.of(new VocabularyMemory("shop", 1000, 8), new VocabularyMemory("user", 4_000_000, 36));

        VocabularyMemory.require(columns, 4L << 30);
        assertThatThrownBy(() -> VocabularyMemory.require(columns, 1L << 30))
                .isInstanceOf(InvalidInputException.class)
                .hasMessageContainingAll("spark.driver.memory: 1024 MiB", "user has 4,000,000");
    }
}
