package org.quorumsgd.data.image;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.hadoop.conf.Configuration;
import org.junit.jupiter.api.Test;
import org.quorumsgd.platform.io.HadoopFiles;

class HadoopFilesTest {
    /** Thousands of runs of a batch have one configuration, which is compared with the machine's defaults once. */
    @Test
    void runsOfABatchShareOne() {
        Configuration ofBatch = new Configuration(false);
        ofBatch.set("fs.defaultFS", "file:///");

        assertThat(HadoopFiles.of(ofBatch)).isSameAs(HadoopFiles.of(ofBatch));
        assertThat(HadoopFiles.of(ofBatch)).isNotSameAs(HadoopFiles.of(new Configuration(false)));
        assertThat(HadoopFiles.of(ofBatch).configuration().get("fs.defaultFS")).isEqualTo("file:///");
    }
}
