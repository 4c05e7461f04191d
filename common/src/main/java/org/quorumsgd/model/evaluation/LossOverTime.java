package org.quorumsgd.model.evaluation;

import java.util.Arrays;
import java.util.List;
import java.util.PrimitiveIterator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.quorumsgd.agent.Model;
import org.quorumsgd.agent.ModelQuestion;
import org.quorumsgd.agent.Objective;
import org.quorumsgd.agent.Predictor;
import org.quorumsgd.agent.Split;
import org.quorumsgd.ensemble.Agents;
import org.quorumsgd.run.EvaluationReport.OverTime;
import org.quorumsgd.run.EvaluationReport.Period;
import org.quorumsgd.run.TimeColumn;

/** Measures a model's loss in periods with about equally many held-out examples. It costs one pass over the validation and test splits. */
record LossOverTime(Agents holders, Model model, ReportSums kind) {
    private static final int MOST_PERIODS = 8;
    private static final int FEWEST_EXAMPLES = 25;
    private static final int SAMPLE_OF_AGENT = 1000;

    OverTime of(TimeColumn column) {
        List<Period> periods =
                Stream.of(Split.VALIDATION, Split.TEST).flatMap(this::periods).toList();
        return new OverTime(column, kind.importanceMetric(), periods);
    }

    private Stream<Period> periods(Split split) {
        double[] times = holders.ask("times of the " + split.label() + " split", new Times(split, model)).stream()
                .flatMapToDouble(Arrays::stream)
                .sorted()
                .toArray();
        if (times.length == 0) {
            return Stream.empty();
        }
        int count = Math.max(1, Math.min(MOST_PERIODS, times.length / FEWEST_EXAMPLES));
        double[] starts = IntStream.range(1, count)
                .mapToDouble(i -> times[i * times.length / count])
                .distinct()
                .toArray();
        List<LossSums[]> answers = holders.ask(
                "loss over time on the " + split.label() + " split", new Losses(split, model, kind, starts));
        return IntStream.rangeClosed(0, starts.length)
                .mapToObj(
                        period -> answers.stream().map(answer -> answer[period]).reduce(LossSums.ZERO, LossSums::plus))
                .filter(sums -> sums.weight() > 0)
                .map(sums -> new Period(
                        split.label(),
                        sums.from(),
                        sums.to(),
                        sums.count(),
                        sums.value(kind),
                        sums.standardError(kind)));
    }

    /** Asks for a sample of an agent's times. */
    private record Times(Split split, Model model) implements ModelQuestion<double[]> {
        @Override
        public double[] answer(Objective objective) {
            return objective.predicting(split, model, Times::sample).orElseThrow();
        }

        private static double[] sample(Predictor predictor) {
            int size = Math.min(SAMPLE_OF_AGENT, predictor.size());
            return IntStream.range(0, size)
                    .mapToDouble(i -> predictor.time((int) ((long) i * predictor.size() / size)))
                    .filter(Double::isFinite)
                    .toArray();
        }
    }

    /** Asks for the sums of each period, given the first times of all periods but the first. */
    @SuppressWarnings("ArrayRecordComponent") // no one compares questions
    private record Losses(Split split, Model model, ReportSums kind, double[] starts)
            implements ModelQuestion<LossSums[]> {
        @Override
        public LossSums[] answer(Objective objective) {
            return objective.predicting(split, model, this::sums).orElseThrow();
        }

        private LossSums[] sums(Predictor predictor) {
            LossSums[] sums = new LossSums[starts.length + 1];
            Arrays.fill(sums, LossSums.ZERO);
            int[] timed = IntStream.range(0, predictor.size())
                    .filter(at -> Double.isFinite(predictor.time(at)))
                    .toArray();
            PrimitiveIterator.OfInt positions = Arrays.stream(timed).iterator();
            predictor.predict(timed, batch -> {
                double[] errors = kind.errors(batch);
                for (int example = 0; example < errors.length; example++) {
                    double time = predictor.time(positions.nextInt());
                    int period = Math.abs(Arrays.binarySearch(starts, time) + 1);
                    sums[period] = sums[period].plus(LossSums.of(time, kind.weight(batch, example), errors[example]));
                }
            });
            return sums;
        }
    }
}
