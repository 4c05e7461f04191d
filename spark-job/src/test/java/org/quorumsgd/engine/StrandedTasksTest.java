package org.quorumsgd.engine;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import org.apache.spark.SparkContext;
import org.apache.spark.TaskContext;
import org.apache.spark.api.java.JavaRDD;
import org.apache.spark.api.java.JavaSparkContext;
import org.apache.spark.rdd.RDD;
import org.apache.spark.scheduler.TaskSetManager;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorumsgd.agent.AgentReport;
import org.quorumsgd.agent.Problem;
import org.quorumsgd.coupling.Coupled;
import org.quorumsgd.platform.compat.Seqs;
import scala.Tuple2;
import scala.reflect.ClassTag$;

final class StrandedTasksTest {
    @Test
    void aTaskDoesNotWaitForAnExecutorThatIsGone() {
        try (JavaSparkContext context = LocalSpark.context("local[2]")) {
            AgentJob<Integer> job = AgentJob.submit(context, oneStranded(context), List.of(0, 1), task -> task);
            assertThat(job.await(0.5)).as("Spark alone lets it wait for 30 s").isFalse();
            assertThat(job.await(20)).isTrue();
            assertThat(job.answers()).containsExactly(0, 1);
        }
    }

    @Test
    void aReleasedTaskLeavesThePreferencesOfItsStageInForce() {
        try (JavaSparkContext context = LocalSpark.context("local[2]")) {
            AgentJob<String> job =
                    AgentJob.submit(context, oneStranded(context), List.of(0, 1), task -> localityLevels());
            assertThat(job.await(20)).isTrue();
            assertThat(job.answers().get(1)).contains("PROCESS_LOCAL").doesNotContain("NO_PREF");
        }
    }

    @Test
    void aCheckpointDoesNotWaitForAnExecutorThatIsGone(@TempDir Path directory) {
        try (JavaSparkContext context = LocalSpark.context("local[2]")) {
            context.setCheckpointDir(directory.toString());
            JavaRDD<PlacedResult> agents = oneStranded(context).flatMap(task -> Collections.emptyIterator());
            agents.checkpoint();
            assertThat(CheckpointWork.begin(context, agents, List.of(0, 1)).await(20))
                    .isTrue();
            assertThat(agents.isCheckpointed()).isTrue();
        }
    }

    @Test
    void anAsynchronousRunDoesNotWaitForAnExecutorThatIsGone() {
        try (JavaSparkContext context = LocalSpark.context("local[2]")) {
            WorksUnderWay works = new WorksUnderWay(new DeadlineWatch(context, "stranded", DeadlineRule.WAIT, 2));
            Problem problem = UsedRows.problem(1);
            AgentJob<AgentReport> job = AgentJob.submit(
                    context,
                    oneStranded(context),
                    List.of(0, 1),
                    agent -> AgentReport.ofStart(problem.start(agent), Coupled.POSITION, PlacedResult.here(problem)),
                    report -> works.ended(report.agent()));
            works.begun(1, 1, job, () -> {});
            assertThat(List.of(works.awaitAny(), works.awaitAny())).containsExactlyInAnyOrder(0, 1);
            assertThat(job.seconds()).isLessThan(20);
        }
    }

    private static JavaRDD<Integer> oneStranded(JavaSparkContext context) {
        context.parallelize(List.of(0)).count(); // the scheduler now knows its executor
        RDD<Integer> tasks = context.sc()
                .makeRDD(
                        Seqs.of(List.of(
                                new Tuple2<>(0, Seqs.of(List.of("executor_localhost_driver"))),
                                new Tuple2<>(1, Seqs.of(List.of("executor_localhost_7"))))),
                        ClassTag$.MODULE$.apply(Integer.class));
        return tasks.toJavaRDD();
    }

    private static String localityLevels() {
        TaskSetManager stage = (TaskSetManager) SparkContext.getOrCreate()
                .taskScheduler()
                .rootPool()
                .getSchedulableByName("TaskSet_" + TaskContext.get().stageId() + ".0");
        return Arrays.toString(stage.myLocalityLevels());
    }
}
