package org.quorumsgd.dl4j;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.BiConsumer;
import org.deeplearning4j.nn.api.Layer;
import org.deeplearning4j.nn.conf.layers.BatchNormalization;
import org.deeplearning4j.nn.conf.layers.misc.FrozenLayer;
import org.deeplearning4j.nn.conf.layers.misc.FrozenLayerWithBackprop;
import org.deeplearning4j.nn.params.BatchNormalizationParamInitializer;
import org.nd4j.linalg.learning.config.AMSGrad;
import org.nd4j.linalg.learning.config.AdaGrad;
import org.nd4j.linalg.learning.config.AdaMax;
import org.nd4j.linalg.learning.config.Adam;
import org.nd4j.linalg.learning.config.IUpdater;
import org.nd4j.linalg.learning.config.Nadam;
import org.nd4j.linalg.learning.config.Nesterovs;
import org.nd4j.linalg.learning.config.RmsProp;
import org.nd4j.linalg.learning.config.Sgd;

/** What Quorum knows of a network's updaters. */
public final class Updaters {
    private Updaters() {}

    /** Returns those of all trained parameters, each with a layer that has it. */
    public static Map<IUpdater, String> of(TrainableNetwork network) {
        Map<IUpdater, String> found = new LinkedHashMap<>();
        forEach(network, (updater, layer) -> found.putIfAbsent(updater, "layer " + TrainableCheck.name(layer)));
        return found;
    }

    /** Returns whether it is SGD with a constant momentum or none. */
    public static boolean isSgd(IUpdater updater) {
        return updater instanceof Sgd
                || (updater instanceof Nesterovs nesterovs
                        && nesterovs.getMomentumISchedule() == null
                        && nesterovs.getMomentumSchedule() == null);
    }

    /** Returns whether it divides by the size of the gradients, and is one that {@link #dropMomentum} knows. */
    public static boolean isAdaptive(IUpdater updater) {
        return updater instanceof Adam
                || updater instanceof AdaMax
                || updater instanceof AMSGrad
                || updater instanceof Nadam
                || updater instanceof RmsProp
                || updater instanceof AdaGrad;
    }

    /**
     * Returns whether they are of one kind and have one momentum. Otherwise no one factor would make up for dropping it, and two that differ only in it
     * would become equal, which changes how Deeplearning4j lays out their state.
     */
    public static boolean canDropMomentum(Collection<IUpdater> updaters) {
        return (updaters.stream().allMatch(Updaters::isAdaptive)
                        || updaters.stream().allMatch(Updaters::isSgd))
                && updaters.stream().mapToDouble(Updaters::momentum).distinct().count() == 1;
    }

    private static double momentum(IUpdater updater) {
        if (updater instanceof Adam adam) {
            return adam.getBeta1();
        } else if (updater instanceof AdaMax adaMax) {
            return adaMax.getBeta1();
        } else if (updater instanceof AMSGrad amsGrad) {
            return amsGrad.getBeta1();
        } else if (updater instanceof Nadam nadam) {
            return nadam.getBeta1();
        }
        return updater instanceof Nesterovs nesterovs ? nesterovs.getMomentum() : 0;
    }

    /** Returns the factor by which its momentum lengthens its steps. */
    public static double momentumGain(IUpdater updater) {
        return isSgd(updater) ? 1 / (1 - momentum(updater)) : 1;
    }

    /** Changes the network's configuration. */
    static void dropMomentum(TrainableNetwork network) {
        forEach(network, (updater, layer) -> {
            if (updater instanceof Adam adam) {
                adam.setBeta1(0);
            } else if (updater instanceof AdaMax adaMax) {
                adaMax.setBeta1(0);
            } else if (updater instanceof AMSGrad amsGrad) {
                amsGrad.setBeta1(0);
            } else if (updater instanceof Nadam nadam) {
                nadam.setBeta1(0);
            } else if (updater instanceof Nesterovs nesterovs) {
                nesterovs.setMomentum(0);
            }
        });
    }

    private static void forEach(TrainableNetwork network, BiConsumer<IUpdater, Layer> action) {
        for (Layer layer : network.layers()) {
            org.deeplearning4j.nn.conf.layers.Layer conf = layer.conf().getLayer();
            if (conf instanceof FrozenLayer || conf instanceof FrozenLayerWithBackprop) {
                continue;
            }
            for (String parameter : layer.paramTable().keySet()) {
                if (!isStatistic(conf, parameter)) {
                    action.accept(conf.getUpdaterByParam(parameter), layer);
                }
            }
        }
    }

    private static boolean isStatistic(org.deeplearning4j.nn.conf.layers.Layer conf, String parameter) {
        return conf instanceof BatchNormalization
                && !parameter.equals(BatchNormalizationParamInitializer.GAMMA)
                && !parameter.equals(BatchNormalizationParamInitializer.BETA);
    }
}
