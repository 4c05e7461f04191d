package org.quorumsgd.ensemble;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.quorumsgd.compress.Compression;
import org.quorumsgd.compress.Quantizer;
import org.quorumsgd.quorum.ExponentialAveraging;
import org.quorumsgd.quorum.Merging;
import org.quorumsgd.quorum.OuterMomentum;
import org.quorumsgd.quorum.QuorumState;
import org.quorumsgd.vector.HeapVector;
import org.quorumsgd.vector.Piecewise;
import org.quorumsgd.vector.SliceArrays;
import org.quorumsgd.vector.Slices;
import org.quorumsgd.vector.Vector;
import org.quorumsgd.vector.VectorStore;

@Tag("slow")
final class PiecewiseStepTest {
    private static final int LENGTH = Slices.LENGTH + Piecewise.LENGTH + 1001;
    private static final Vector NONE = HeapVector.zeros(0);
    private final SplittableRandom random = new SplittableRandom(1);

    @ParameterizedTest
    @EnumSource(Quantizer.class)
    void piecesGiveTheVectorsOfTheWholeStep(Quantizer back) {
        Vector centre = vector();
        CommonVectors before = new CommonVectors(centre, centre, NONE, new QuorumState(vector(), vector()), vector());
        List<Vector> inputs = new ArrayList<>(List.of(vector(), vector(), vector(), NONE, NONE, NONE));
        inputs.addAll(before.list());
        OuterMomentum outer = new OuterMomentum(0.7, 0.5, OuterMomentum.Form.NESTEROV);
        QuorumStep step = new QuorumStep(
                new double[3],
                slice -> outer.next(slice.state(), slice.earlierCentre(), slice.centre(), 0, 0.1),
                new Reporting(
                        Reporting.Source.CENTRE, new ExponentialAveraging(0.5), 0, Reporting.Statistics.MEAN_OF_AGENTS),
                1,
                8,
                new Merging(List.of(new Merging.Span(7, Piecewise.LENGTH + 999)), List.of()),
                new Compression(back, 1),
                null);
        QuorumStep.Taken whole = step.take(VectorStore.HEAP, inputs, false);

        QuorumStep.Taken parallel = step.take(VectorStore.HEAP, inputs, true);
        try (SliceArrays arrays = SliceArrays.open()) {
            QuorumStep.Taken pieces = step.take(VectorStore.HEAP, inputs, true);
            arrays.reuse();

            assertThat(pieces.vectors()).isEqualTo(whole.vectors());
            assertThat(pieces).isEqualTo(parallel);
            assertThat(pieces.vectors().weightedCentre())
                    .isSameAs(pieces.vectors().centre());
            assertThat(pieces.centreMove()).isCloseTo(whole.centreMove(), withinPercentage(1e-10));
            assertThat(pieces.synchronization().spread())
                    .isCloseTo(whole.synchronization().spread(), withinPercentage(1e-10));
        }
    }

    private Vector vector() {
        float[] values = new float[LENGTH];
        for (int j = 0; j < LENGTH; j++) {
            values[j] = (float) random.nextGaussian();
        }
        return HeapVector.owning(values);
    }
}
