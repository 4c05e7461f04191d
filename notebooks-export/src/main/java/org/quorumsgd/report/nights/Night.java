package org.quorumsgd.report.nights;

import java.io.IOException;
import java.time.LocalDate;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.commons.math3.stat.StatUtils;
import org.quorumsgd.report.BatchRun;
import org.quorumsgd.report.Directory;

/** What one night of a batch has brought. */
record Night(LocalDate date, Directory directory, List<BatchRun> runs) {

    /** @throws org.quorumsgd.config.InvalidInputException when its table is broken */
    static Night read(LocalDate date, Directory directory) throws IOException {
        return new Night(date, directory, BatchRun.readAll(directory));
    }

    boolean isWithdrawn() {
        return runs.stream().anyMatch(BatchRun::isWithdrawn) && runs.stream().noneMatch(BatchRun::isDone);
    }

    /** Of runs that differ in their seed only; in the order of the batch. */
    Map<String, List<BatchRun>> groups() {
        return runs.stream().collect(Collectors.groupingBy(BatchRun::group, LinkedHashMap::new, Collectors.toList()));
    }

    /** Of the runs of a group that are done; in two runs of equal bits a measure of these is the same. */
    Stream<BatchRun> measured(String group, NightMeasure measure) {
        return runs.stream()
                .filter(run -> run.isDone() && run.group().equals(group))
                .filter(run -> Double.isFinite(value(run, measure)));
    }

    /** NaN where no run of the group has any. */
    double mean(String group, NightMeasure measure) {
        return StatUtils.mean(
                measured(group, measure).mapToDouble(run -> value(run, measure)).toArray());
    }

    static double value(BatchRun run, NightMeasure measure) {
        return run.values().getOrDefault(measure.column, Double.NaN);
    }
}
