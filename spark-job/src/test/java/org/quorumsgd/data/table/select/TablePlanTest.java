package org.quorumsgd.data.table.select;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.quorumsgd.config.ConfigurationLoader;

final class TablePlanTest {
    private static TablePlan plan(String... keys) {
        return TablePlan.of(ConfigurationLoader.fromText(
                "model.preset = table, data { table = t, label-column = y }", "test", List.of(keys)));
    }

    @Test
    void runsThatOnlyTrainDifferentlyShareAPlan() {
        assertThat(plan("seed=2", "agents=16", "effort=best", "selection.refit=true"))
                .isEqualTo(plan());
        assertThat(plan("model.loss=quantile", "seed=2")).isEqualTo(plan("model.loss=quantile"));
    }

    @Test
    void whateverChangesTheRecordsOrTheirChecksChangesThePlan() {
        assertThat(List.of(
                        plan(),
                        plan("model.preset=mlp"),
                        plan("data.test-fraction=0.3"),
                        plan("data.time-column=day"),
                        plan("model.loss=quantile"),
                        plan("model.loss=quantile", "model.quantiles=[0.3]"),
                        plan("selection.threshold=0.3"),
                        plan("selection.threshold=0.3", "selection.refit=true")))
                .doesNotHaveDuplicates();
    }
}
