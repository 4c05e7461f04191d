package org.quorumsgd.training.session;

import java.util.Optional;
import org.apache.spark.api.java.JavaSparkContext;
import org.quorumsgd.agent.AgentRules;
import org.quorumsgd.agent.Problem;
import org.quorumsgd.asynchronous.AsynchronousEnsemble;
import org.quorumsgd.coupling.Coupled;
import org.quorumsgd.engine.JobLabels;
import org.quorumsgd.engine.sharding.AgentHeap;
import org.quorumsgd.engine.sharding.Residents;
import org.quorumsgd.engine.sharding.ShardedEnsemble;
import org.quorumsgd.ensemble.Ensemble;
import org.quorumsgd.platform.resources.GrantedMemory;
import org.quorumsgd.training.experiment.Experiment;
import org.quorumsgd.training.preflight.MemoryNeeds;
import org.quorumsgd.training.workload.MemoryEstimate;
import org.quorumsgd.training.workload.WorkerNeeds;

/** Agents whose vectors stay on the executors, as an experiment wants them. */
record ShardedEnsembles(JavaSparkContext context, JobLabels labels, Experiment experiment, Residents residents)
        implements Ensembles {
    @Override
    public Ensemble together(Problem problem, AgentRules rules, Coupled coupled) {
        Optional<WorkerNeeds> needs = experiment.workload().workers();
        if (needs.isPresent() && needs.get().isLimitedByGpus(context.getConf())) {
            ExecutorRoom.awaitGpus(
                    context, experiment.agents(), needs.get().agentsOnGpus(context.getConf()), residents);
        }
        AgentHeap heap = heap(context, experiment);
        return new ShardedEnsemble(
                context, labels, problem, experiment.agents(), rules, coupled, experiment.deadline(), heap, residents);
    }

    @Override
    public AsynchronousEnsemble apart(Problem problem, AgentRules rules) {
        throw new IllegalStateException("ChosenPlacement never shards asynchronous agents");
    }

    static AgentHeap heap(JavaSparkContext context, Experiment experiment) {
        MemoryEstimate agent =
                MemoryNeeds.ofAShardedAgent(experiment, GrantedMemory.of(context.getConf(), 0, experiment.agents()));
        // In local mode the driver's estimate of the curvature may count on the whole heap.
        return context.isLocal() && experiment.workload().workers().isEmpty()
                ? AgentHeap.ALL
                : new AgentHeap(agent.heapBytes(), agent.restingBytes());
    }
}
