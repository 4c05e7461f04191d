package org.quorumsgd.report;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.stream.Stream;
import org.quorumsgd.run.Column;
import org.quorumsgd.run.RoundsTable;

/** The curves of a run that comparisons draw, thinned. */
record RunCurves(Map<Column, ThinCurve> curves) {
    /** What is compared. */
    static final List<Column> COMPARED = List.of(
            RoundsTable.TEST_ERROR,
            RoundsTable.VALIDATION_ERROR,
            RoundsTable.TEST_LOSS,
            RoundsTable.VALIDATION_LOSS,
            RoundsTable.TRAIN_LOSS,
            RoundsTable.SPREAD,
            RoundsTable.IMAGES_PER_SECOND,
            RoundsTable.MEAN_STALENESS,
            RoundsTable.VIRTUAL_TIME);

    /** What curves can be drawn over, beside the round. Each is 0 before the first round, and grows. */
    static final List<Column> AXES = List.of(RoundsTable.EPOCH, RoundsTable.WALL_SECONDS, RoundsTable.VIRTUAL_TIME);

    static RunCurves read(RunFiles files, List<Column> measures) {
        Map<Column, ThinCurve> curves = new LinkedHashMap<>();
        Stream.concat(measures.stream(), AXES.stream()).forEach(measure -> curves.put(measure, new ThinCurve()));
        files.forEach(
                RoundsTable.SCHEMA,
                row -> curves.forEach(
                        (measure, curve) -> curve.add(row.whole(RoundsTable.ROUND), row.number(measure))));
        return new RunCurves(curves);
    }

    Polyline curve(Column measure) {
        NavigableMap<Long, Double> points =
                curves.getOrDefault(measure, new ThinCurve()).points();
        return new Polyline(
                points.keySet().stream().mapToDouble(Long::doubleValue).toArray(),
                points.values().stream().mapToDouble(Double::doubleValue).toArray());
    }
}
