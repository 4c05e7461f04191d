package org.quorumsgd.engine;

import java.io.Serializable;
import java.util.List;
import org.apache.spark.api.java.function.Function;
import org.quorumsgd.agent.AgentReport;
import org.quorumsgd.agent.CommonSignal;
import org.quorumsgd.agent.ErrorFeedback;
import org.quorumsgd.agent.RoundPlan;
import org.quorumsgd.compress.Compression;
import org.quorumsgd.vector.HeapVector;
import org.quorumsgd.vector.Vector;

/** What the driver knows of the positions of agents that send it compressed messages. */
final class Estimates {
    /** A report whose position is in the message. */
    @SuppressWarnings("ArrayRecordComponent") // bare arrays travel fast
    record Told(AgentReport report, byte[][] message) implements Serializable {}

    record Tell(ReportTask reports) implements Function<PlacedResult, Told> {
        @Override
        public Told call(PlacedResult placed) {
            return new Told(
                    reports.call(placed).withoutPosition(), placed.result().message());
        }
    }

    private final Compression compression;
    private final float[][] known;

    /** @param start with whole positions */
    Estimates(Compression compression, List<AgentReport> start) {
        this.compression = compression;
        this.known = start.stream().map(AgentReport::position).toArray(float[][]::new);
    }

    /** Once for each agent and round. */
    AgentReport receive(Told told, RoundPlan plan, CommonSignal signal) {
        int agent = told.report.agent();
        Vector base =
                ErrorFeedback.base(plan, signal.ofAgent(agent, known[agent].length), HeapVector.owning(known[agent]));
        known[agent] = compression.received(base.hostValues(), told.message);
        return told.report.withPosition(known[agent]);
    }
}
