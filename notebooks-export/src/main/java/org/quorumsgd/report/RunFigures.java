package org.quorumsgd.report;

import java.awt.Color;
import java.awt.Font;
import java.awt.Graphics2D;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;
import org.quorumsgd.report.drawing.Curve;
import org.quorumsgd.report.drawing.Drawing;
import org.quorumsgd.report.drawing.Panel;
import org.quorumsgd.run.AgentsTable;
import org.quorumsgd.run.Column;
import org.quorumsgd.run.RoundsTable;

/** The pictures of one run: the charts of its page. */
final class RunFigures {
    private static final Color NEAR = new Color(0x0072B2);
    private static final Color MIDDLE = new Color(0xECEFF2);
    private static final Color FAR = new Color(0xD55E00);
    private static final int STRIP_WIDTH = 1080;
    private static final int STRIP_LEFT = 78;
    private static final int STRIP_TOP = 40;

    private final RunDetails run;
    /** By the names of their files. */
    private final Map<String, Panel> charts = new LinkedHashMap<>();

    private RunFigures(RunDetails run) {
        this.run = run;
    }

    static List<Figure> of(RunDetails run) {
        RunFigures drawn = new RunFigures(run);
        drawn.together();
        drawn.ownTime();
        drawn.rates();
        List<Figure> figures = new ArrayList<>();
        drawn.charts.forEach((name, panel) -> {
            if (panel.points() > 0) {
                figures.add(Figure.of(name, panel));
            }
        });
        if (run.agents().agents() > 1 && !run.agents().rounds().isEmpty()) {
            figures.add(drawn.strip());
        }
        return List.copyOf(figures);
    }

    private void together() {
        chart("loss", "Loss", "loss")
                .add("train, mean of agents", Panel.SKY_BLUE, curve(RoundsTable.TRAIN_LOSS))
                .add("validation", Panel.VERMILION, curve(RoundsTable.VALIDATION_LOSS))
                .add("test", Panel.GREEN, curve(RoundsTable.TEST_LOSS));
        chart("error", "Error of the quorum model", run.facts().errorUnit())
                .add("validation", Panel.VERMILION, curve(RoundsTable.VALIDATION_ERROR))
                .add("test", Panel.BLUE, curve(RoundsTable.TEST_ERROR));
        chart("spread", "Spread of the agents", "mean squared distance to centre")
                .logarithmic()
                .add("spread", Panel.GREEN, curve(RoundsTable.SPREAD));
        chart("distances", "Distances", "distance")
                .logarithmic()
                .add("centre to quorum", Panel.BLUE, curve(RoundsTable.CENTER_QUORUM_DISTANCE))
                .add("farthest two agents", Panel.VERMILION, curve(RoundsTable.PAIRWISE_MAX_DISTANCE));
    }

    /** Of agents that wait for nobody. */
    private void ownTime() {
        chart("staleness", "Staleness", "staleness of a commit")
                .add("mean", Panel.BLUE, curve(RoundsTable.MEAN_STALENESS))
                .add("root mean square", Panel.VERMILION, curve(RoundsTable.RMS_STALENESS))
                .add("largest", Panel.GREEN, curve(RoundsTable.LARGEST_STALENESS));
        if (!run.staleness().isEmpty()) {
            charts.put("staleness-histogram", histogram());
        }
        chart("gem-energies", "Energies of GEM", "energy")
                .logarithmic()
                .add("central", Panel.BLUE, curve(RoundsTable.CENTRAL_ENERGY))
                .add("proxy", Panel.VERMILION, curve(RoundsTable.PROXY_ENERGY));
        chart("gem-clamped", "Scalings that are clamped", "share of the parameters")
                .add("share", Panel.BLUE, curve(RoundsTable.CLAMPED_SHARE));
        if (measured(RoundsTable.GRADIENTS_IN_FLIGHT).distinct().count() > 1) {
            chart("gradients-in-flight", "Gradients in flight", "gradients")
                    .add("in flight", Panel.BLUE, curve(RoundsTable.GRADIENTS_IN_FLIGHT))
                    .add("in one of two models only", Panel.VERMILION, curve(RoundsTable.SET_DIFFERENCE));
        }
    }

    private void rates() {
        chart("learning-rate", "Learning rate", "learning rate")
                .add("learning rate", Panel.BLUE, curve(RoundsTable.LEARNING_RATE));
        if (measured(RoundsTable.COUPLING_GAIN).anyMatch(gain -> gain != 0)) {
            chart("coupling-gain", "Coupling gain", "gain").add("gain", Panel.BLUE, curve(RoundsTable.COUPLING_GAIN));
        }
        chart("noise", "Noise of the centre's gradient", "centre / agent")
                .add("measured", Panel.BLUE, curve(RoundsTable.NOISE_RATIO));
        chart("time", "Time of a round", "seconds")
                .add("compute, slowest agent", Panel.BLUE, curve(RoundsTable.SLOWEST_AGENT_SECONDS))
                .add("overhead", Panel.VERMILION, curve(RoundsTable.OVERHEAD_SECONDS));
        chart("throughput", "Throughput", "examples / s")
                .add("examples/s", Panel.BLUE, curve(RoundsTable.IMAGES_PER_SECOND));
    }

    private Panel chart(String name, String title, String unit) {
        Panel panel = new Panel(title, "round", unit).until(Math.max(1, run.latest(RoundsTable.ROUND)));
        charts.put(name, panel);
        return panel;
    }

    private Curve curve(Column measure) {
        return Curve.of(run.rounds(), RoundsTable.ROUND, measure, Double::isFinite);
    }

    private DoubleStream measured(Column measure) {
        return run.rounds().stream().filter(row -> row.isMeasured(measure)).mapToDouble(row -> row.number(measure));
    }

    /** How many commits were how stale: the outline of bars. */
    private Panel histogram() {
        SortedMap<Long, Long> bars = run.staleness().bars();
        long width = bars.size() > 1 ? List.copyOf(bars.keySet()).get(1) : 1;
        double[] x = new double[2 * bars.size() + 2];
        double[] y = new double[2 * bars.size() + 2];
        int at = 1;
        for (Map.Entry<Long, Long> bar : bars.entrySet()) {
            x[at] = bar.getKey();
            x[at + 1] = bar.getKey() + width;
            y[at] = bar.getValue();
            y[at + 1] = bar.getValue();
            at += 2;
        }
        x[at] = x[at - 1];
        return new Panel("Staleness of all commits", "staleness", "commits")
                .until(x[at])
                .add("commits", Panel.BLUE, new Curve(x, y));
    }

    /** One row an agent, coloured by its distance over the root mean square of the round, from a half to the double. */
    private Figure strip() {
        int agents = run.agents().agents();
        int rowHeight = Math.max(6, Math.min(24, 480 / agents));
        int height = STRIP_TOP + agents * rowHeight + 44;
        return new Figure(
                "agents", new Drawing(STRIP_WIDTH, height, graphics -> paintStrip(graphics, agents, rowHeight)));
    }

    private void paintStrip(Graphics2D graphics, int agents, int rowHeight) {
        List<Long> rounds = run.agents().rounds();
        List<List<Double>> distances = IntStream.range(0, agents)
                .mapToObj(agent -> run.agents().values(AgentsTable.DISTANCE_TO_CENTER, agent))
                .toList();
        double cell = (STRIP_WIDTH - STRIP_LEFT - 12.0) / rounds.size();
        graphics.setFont(new Font(Font.SANS_SERIF, Font.PLAIN, 15));
        graphics.setColor(Panel.INK);
        graphics.drawString("Distance of each agent to the centre", STRIP_LEFT, 24);
        graphics.setFont(new Font(Font.SANS_SERIF, Font.PLAIN, 12));
        for (int column = 0; column < rounds.size(); column++) {
            int at = column;
            double typical = Math.sqrt(distances.stream()
                    .mapToDouble(row -> row.get(at))
                    .filter(Double::isFinite)
                    .map(value -> value * value)
                    .average()
                    .orElse(Double.NaN));
            for (int agent = 0; agent < agents; agent++) {
                double value = distances.get(agent).get(column);
                if (!Double.isNaN(value)) {
                    graphics.setColor(mixed(typical > 0 ? Math.log(value / typical) / Math.log(2) : 0));
                    int left = (int) Math.round(STRIP_LEFT + column * cell);
                    int right = (int) Math.round(STRIP_LEFT + (column + 1) * cell);
                    graphics.fillRect(left, STRIP_TOP + agent * rowHeight, right - left, Math.max(1, rowHeight - 1));
                }
            }
        }
        graphics.setColor(Panel.INK);
        int every = (int) Math.ceil(16.0 / rowHeight);
        for (int agent = 0; agent < agents; agent += every) {
            graphics.drawString("agent " + agent, 12, STRIP_TOP + agent * rowHeight + rowHeight / 2 + 5);
        }
        int below = STRIP_TOP + agents * rowHeight + 26;
        graphics.drawString(
                "rounds " + rounds.get(0) + " to " + rounds.get(rounds.size() - 1)
                        + "; blue: half the others' distance, orange: twice",
                STRIP_LEFT,
                below);
    }

    /** @param position -1 for the first of three colours, 1 for the last */
    private static Color mixed(double position) {
        Color end = position < 0 ? NEAR : FAR;
        double share = Math.min(1, Math.abs(position));
        return LossMap.mixed(MIDDLE, end, share);
    }
}
