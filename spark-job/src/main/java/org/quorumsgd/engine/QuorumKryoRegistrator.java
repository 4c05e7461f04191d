package org.quorumsgd.engine;

import com.esotericsoftware.kryo.Kryo;
import com.esotericsoftware.kryo.Serializer;
import com.esotericsoftware.kryo.serializers.JavaSerializer;
import org.apache.spark.SparkConf;
import org.apache.spark.serializer.KryoRegistrator;
import org.quorumsgd.agent.AgentQuestion;
import org.quorumsgd.agent.AgentReport;
import org.quorumsgd.agent.AgentState;
import org.quorumsgd.agent.Divergence;
import org.quorumsgd.agent.EvaluationSums;
import org.quorumsgd.agent.GradientProbe;
import org.quorumsgd.agent.NamedMeans;
import org.quorumsgd.agent.Place;
import org.quorumsgd.agent.Problem;
import org.quorumsgd.agent.RoundResult;
import org.quorumsgd.agent.Scores;
import org.quorumsgd.model.evaluation.ReportSums;
import org.quorumsgd.simulate.Simulation;
import org.quorumsgd.simulate.SimulationResult;
import org.quorumsgd.vector.ExactSum;
import org.quorumsgd.vector.HeapVector;
import org.quorumsgd.vector.Patch;
import org.quorumsgd.vector.Vector;

/** Registers what travels between driver, executors and checkpoints. */
public final class QuorumKryoRegistrator implements KryoRegistrator {
    private static final String REGISTRATORS = "spark.kryo.registrator";
    private static final String REQUIRED = "spark.kryo.registrationRequired";

    /**
     * For an application of Quorum's own, in which nothing of the user's travels. Registrators in the defaults of a machine are
     * those of other programs: their classes need not be here, and Deeplearning4j's would load ND4J on executors before it is set
     * up. Whoever names this class beside others gets them all.
     */
    public static SparkConf use(SparkConf conf) {
        String ours = QuorumKryoRegistrator.class.getName();
        if (!conf.get(REGISTRATORS, "").contains(ours)) {
            conf.set(REGISTRATORS, ours);
        }
        return conf.set(REQUIRED, "false"); // problems and answers may hold anything serializable
    }

    @Override
    public void registerClasses(Kryo kryo) {
        // Problems, questions and reports travel seldom and may hold anything serializable; speed does not matter
        // there.
        kryo.addDefaultSerializer(Problem.class, JavaSerializer.class);
        kryo.addDefaultSerializer(AgentQuestion.class, JavaSerializer.class);
        kryo.addDefaultSerializer(ReportSums.class, JavaSerializer.class);
        kryo.addDefaultSerializer(Record.class, QuorumKryoRegistrator::recordSerializer);
        kryo.register(float[].class);
        kryo.register(double[].class);
        kryo.register(Simulation.class);
        kryo.register(SimulationResult.class);
        kryo.register(HeapVector.class);
        kryo.addDefaultSerializer(Vector.class, new OnHeapSerializer()); // of all other kinds
        kryo.register(AgentState.class);
        kryo.register(RoundResult.class);
        kryo.register(Divergence.class);
        kryo.register(AgentReport.class);
        kryo.register(EvaluationSums.class);
        kryo.register(GradientProbe.Answer.class);
        kryo.register(Place.class);
        kryo.register(PlacedResult.class);
        kryo.register(Scores.class, new JavaSerializer());
        kryo.register(ExactSum.class);
        kryo.register(byte[][].class);
        kryo.register(Estimates.Told.class);
        kryo.register(Patch.class);
        kryo.register(PatchedReport.class);
        kryo.register(NamedMeans.class);
        kryo.register(String[].class);
    }

    private static Serializer<?> recordSerializer(Kryo kryo, Class<?> type) {
        return new RecordSerializer<>(type.asSubclass(Record.class));
    }
}
