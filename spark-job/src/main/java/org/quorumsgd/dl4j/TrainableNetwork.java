package org.quorumsgd.dl4j;

import java.io.Serializable;
import java.util.Arrays;
import java.util.function.Consumer;
import org.deeplearning4j.nn.api.Layer;
import org.deeplearning4j.nn.conf.BackpropType;
import org.deeplearning4j.nn.conf.ComputationGraphConfiguration;
import org.deeplearning4j.nn.conf.MultiLayerConfiguration;
import org.deeplearning4j.nn.gradient.Gradient;
import org.deeplearning4j.nn.graph.ComputationGraph;
import org.deeplearning4j.nn.multilayer.MultiLayerNetwork;
import org.deeplearning4j.nn.updater.BaseMultiLayerUpdater;
import org.nd4j.linalg.dataset.api.MultiDataSet;
import org.nd4j.linalg.schedule.ISchedule;
import org.quorumsgd.agent.Model;
import org.quorumsgd.quorum.Merging;
import org.quorumsgd.vector.HeapVector;

/** An initialised network of either of Deeplearning4j's two kinds, as far as training needs to know it. */
public sealed interface TrainableNetwork permits LayeredNetwork, GraphNetwork {
    static TrainableNetwork of(MultiLayerNetwork network) {
        return new LayeredNetwork(network);
    }

    static TrainableNetwork of(ComputationGraph network) {
        return new GraphNetwork(network);
    }

    /** What both kinds have in common. */
    org.deeplearning4j.nn.api.Model network();

    Layer[] layers();

    BackpropType backpropType();

    /** How to build it elsewhere; parameters do not go along. */
    Recipe recipe();

    /** Lays a minibatch before the network, masks included. */
    void take(MultiDataSet minibatch);

    /** Lays so many rows of nothing before the network, for those who only count them. */
    void takeCount(int examples);

    /** Forgets the minibatch and what the layers remember of it. */
    void release();

    /** Parameter updates so far. */
    int iteration();

    /** Passes through the data so far. */
    int epoch();

    /** Sets both counters, from which schedules and listeners of Deeplearning4j go. */
    void count(int iteration, int epoch);

    void setScore(double score);

    /** Shows listeners by how much each array of parameters was last lowered, where they look for it: as the gradient. */
    void setUpdate(Gradient update);

    /** With its state; made when it is first asked for. */
    BaseMultiLayerUpdater<?> updater();

    /** Sets it in all layers. */
    void setLearningRate(ISchedule learningRate);

    /** Returns where its embeddings lie among the parameters. */
    default Merging merging() {
        return ParameterLayout.of(layers(), network().params()).merging(layers());
    }

    /** Reads parameters and running statistics, copied. */
    default Model parameters() {
        ParameterLayout layout = ParameterLayout.of(layers(), network().params());
        float[] flat = new float[layout.length()];
        float[] parameters = new float[layout.count(ParameterLayout.Kind.PARAMETER)];
        float[] statistics = new float[layout.count(ParameterLayout.Kind.STATISTIC)];
        HostTransfer.read(network().params(), flat);
        layout.split(flat, parameters, statistics);
        return new Model(HeapVector.owning(parameters), HeapVector.owning(statistics));
    }

    /** The same with the state of the network's own updater behind the running statistics. */
    default Model parametersAndUpdater() {
        Model model = parameters();
        OwnUpdater updater = new OwnUpdater(this);
        int m = model.statistics().length();
        float[] statistics = Arrays.copyOf(model.statistics().hostValues(), m + updater.stateLength());
        updater.read(statistics, m);
        return new Model(model.parameters(), HeapVector.owning(statistics));
    }

    /** Writes parameters and running statistics into the network, and the state of its updater where the model has it. */
    default void setParameters(Model model) {
        ParameterLayout layout = ParameterLayout.of(layers(), network().params());
        float[] flat = new float[layout.length()];
        float[] statistics = model.statistics().hostValues();
        layout.join(model.parameters().hostValues(), statistics, flat);
        HostTransfer.write(flat, network().params());
        int m = layout.count(ParameterLayout.Kind.STATISTIC);
        if (statistics.length > m) {
            new OwnUpdater(this).write(statistics, m);
        }
    }

    /**
     * A network's configuration.
     *
     * @param json as Deeplearning4j writes it
     */
    record Recipe(Kind kind, String json) implements Serializable {
        /** The same with another learning rate in all layers. */
        public Recipe with(ISchedule learningRate) {
            return changed(network -> network.setLearningRate(learningRate));
        }

        /** Returns the same with updaters that have no momentum. */
        public Recipe withoutMomentum() {
            return changed(Updaters::dropMomentum);
        }

        private Recipe changed(Consumer<TrainableNetwork> change) {
            TrainableNetwork network = build();
            change.accept(network);
            NativeMemory.free(network.network());
            return network.recipe();
        }

        TrainableNetwork build() {
            return switch (kind) {
                case LAYERS -> {
                    MultiLayerNetwork network = new MultiLayerNetwork(MultiLayerConfiguration.fromJson(json));
                    Temporaries.keptDuring(network::init);
                    yield new LayeredNetwork(network);
                }
                case GRAPH -> {
                    ComputationGraph network = new ComputationGraph(ComputationGraphConfiguration.fromJson(json));
                    Temporaries.keptDuring(network::init);
                    yield new GraphNetwork(network);
                }
            };
        }
    }

    /** The two kinds. */
    enum Kind {
        LAYERS,
        GRAPH
    }
}
