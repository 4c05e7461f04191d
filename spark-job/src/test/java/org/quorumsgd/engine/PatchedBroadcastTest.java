package org.quorumsgd.engine;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import org.apache.spark.api.java.JavaSparkContext;
import org.apache.spark.storage.BroadcastBlockId;
import org.junit.jupiter.api.Test;
import org.quorumsgd.compress.Compression;
import org.quorumsgd.vector.HeapVector;

final class PatchedBroadcastTest {
    @Test
    void aPatchSufficesWhereTheBaseIsAndIsNotNeededElsewhere() {
        try (JavaSparkContext context = LocalSpark.context("local[1]")) {
            PatchedBroadcast.Sender sender = new PatchedBroadcast.Sender();
            SentVector first = sender.send(context, ones(0), Compression.NONE);
            for (int changed = 1; changed <= 3; changed++) {
                PatchedBroadcast sent = (PatchedBroadcast) sender.send(context, ones(changed), Compression.NONE);
                context.env()
                        .blockManager()
                        .removeBroadcast(sent.whole().values().id(), true);
                assertThat(sent.vector().sameBits(ones(changed))).isTrue();
                assertThat(sent.patch().value()).hasSize(17);
            }
            assertThat(first.vector().sameBits(ones(0))).isTrue();

            PatchedBroadcast orphan = (PatchedBroadcast) sender.send(context, ones(4), Compression.NONE);
            context.env().blockManager().removeBroadcast(orphan.base(), true);
            context.env()
                    .blockManager()
                    .removeBlock(new BroadcastBlockId(orphan.whole().values().id(), ""), false);
            assertThat(orphan.vector().sameBits(ones(4))).isTrue();

            assertThat(sender.send(context, ones(9000), Compression.NONE)).isInstanceOf(SentVector.Broadcasted.class);
        }
    }

    private static HeapVector ones(int count) {
        float[] values = new float[10_000];
        Arrays.fill(values, 0, count, 1);
        return HeapVector.owning(values);
    }
}
