package org.quorumsgd.model.evaluation;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.IntStream;
import org.quorumsgd.agent.Model;
import org.quorumsgd.agent.Split;
import org.quorumsgd.ensemble.Agents;
import org.quorumsgd.model.features.ColumnValues;
import org.quorumsgd.run.ColumnEffects;
import org.quorumsgd.run.ColumnEffects.Dependence;
import org.quorumsgd.run.ColumnEffects.Segment;
import org.quorumsgd.run.EvaluationReport.Importance;

/** Measures partial dependence and finds the worst segments. Each costs one question to the agents, about a sample of bounded size. */
record EffectsOfColumns(FinalEvaluation evaluation, Agents holders, Model model, Split split, ReportSums kind) {
    private static final int SAMPLE = 4_000;
    private static final int SEARCHED_COLUMNS = 30;
    private static final int MOST_SEGMENTS = 8;
    private static final int SMALLEST_SEGMENT = 30;
    private static final int MOST_CURVES = 6;
    private static final int MOST_MEMBERS = 3;

    /** A curve averages one in this many of the sampled examples. */
    private static final int THINNING = 25;

    private static final int FEWEST_AVERAGED = 32;

    Optional<ColumnEffects> of(Importance importance) {
        List<ColumnValues> columns = importance.columns().stream()
                .flatMap(ranked -> evaluation.columns().stream()
                        .filter(column -> column.name().equals(ranked.name())))
                .distinct()
                .limit(SEARCHED_COLUMNS)
                .toList();
        return columns.isEmpty() ? Optional.empty() : Optional.of(measure(sample(columns)));
    }

    private List<SampledColumn> sample(List<ColumnValues> columns) {
        List<Integer> indices = columns.stream().map(ColumnValues::index).toList();
        List<SampledLosses.Answer> answers = holders.ask(
                "segments of the " + split.label() + " split",
                new SampledLosses(split, model, kind, evaluation.streams(), perAgent(SAMPLE), indices));
        return IntStream.range(0, columns.size())
                .mapToObj(place -> SampledColumn.of(columns.get(place), place, answers))
                .toList();
    }

    private ColumnEffects measure(List<SampledColumn> columns) {
        LossSums total = columns.get(0).total();
        List<SampledColumn> drawn = columns.stream()
                .filter(column -> column.grid().size() > 1)
                .limit(MOST_CURVES)
                .toList();
        int members = Math.min(MOST_MEMBERS, evaluation.members());
        List<MeanPredictions.Sums> sums =
                predict(drawn, Math.max(FEWEST_AVERAGED, (int) total.count() / THINNING), members);
        List<Dependence> curves = new ArrayList<>();
        int next = 0;
        for (SampledColumn column : drawn) {
            int points = column.grid().size();
            curves.add(dependence(column, sums.subList(next, next + points), total.count()));
            next += points;
        }
        return new ColumnEffects(
                total.count(),
                kind.importanceMetric(),
                total.value(kind),
                worst(columns, total.value(kind)),
                sums.isEmpty() ? 0 : sums.get(0).count(),
                members,
                curves);
    }

    /** Segments compete with their metric less two standard errors, so that few are listed by chance. */
    private List<Segment> worst(List<SampledColumn> columns, double overall) {
        return columns.stream()
                .flatMap(column -> column
                        .segments(kind)
                        .filter(segment -> segment.examples() >= SMALLEST_SEGMENT && atLeast(segment) > overall)
                        .max(Comparator.comparingDouble(EffectsOfColumns::atLeast))
                        .stream())
                .sorted(Comparator.comparingDouble(Segment::value).reversed())
                .limit(MOST_SEGMENTS)
                .toList();
    }

    private static double atLeast(Segment segment) {
        return segment.value() - 2 * segment.standardError();
    }

    private List<MeanPredictions.Sums> predict(List<SampledColumn> columns, int examples, int members) {
        List<MeanPredictions.Change> changes = columns.stream()
                .flatMap(each -> each.grid().stream()
                        .map(value -> new MeanPredictions.Change(each.column().index(), value.cell())))
                .toList();
        Model some = FinalEvaluation.firstMembers(model, evaluation.members(), members);
        List<MeanPredictions.Sums[]> answers = holders.ask(
                "partial dependence on the " + split.label() + " split",
                new MeanPredictions(
                        split,
                        some,
                        kind,
                        evaluation.streams(),
                        perAgent(examples),
                        evaluation.task().labels().size(),
                        changes));
        return IntStream.range(0, changes.size())
                .mapToObj(at -> answers.stream()
                        .map(answer -> answer[at])
                        .reduce(MeanPredictions.Sums::plus)
                        .orElseThrow())
                .toList();
    }

    /** Of several classes, it shows the one whose probability varies most. */
    private Dependence dependence(SampledColumn sampled, List<MeanPredictions.Sums> sums, long examples) {
        List<String> names = kind.shownOutputs();
        int output = IntStream.range(0, names.size())
                .boxed()
                .max(Comparator.comparingDouble(each -> range(sums, each)))
                .orElseThrow();
        List<SampledColumn.Value> grid = sampled.grid();
        return new Dependence(
                sampled.column().name(),
                sampled.column().kind().name().toLowerCase(Locale.ROOT),
                names.get(output),
                IntStream.range(0, grid.size())
                        .mapToObj(at -> sampled.point(
                                grid.get(at), examples, sums.get(at).mean(output)))
                        .toList());
    }

    private static double range(List<MeanPredictions.Sums> sums, int output) {
        DoubleSummaryStatistics means =
                sums.stream().mapToDouble(each -> each.mean(output)).summaryStatistics();
        return means.getMax() - means.getMin();
    }

    private int perAgent(int examples) {
        return (examples + evaluation.agents() - 1) / evaluation.agents();
    }
}
