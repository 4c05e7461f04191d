package org.quorumsgd.platform.driver;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import org.apache.spark.SparkConf;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class DriverDiskTest {
    private static final List<Mount> MOUNTS = Mount.parse("""
            700 600 0:51 / / rw,relatime master:1 - overlay overlay rw,lowerdir=/a
            701 700 0:60 / /data/quorum/runs rw - nfs4 server:/runs rw
            702 700 8:16 / /my\\040disk rw shared:2 master:3 - ext4 /dev/sdb rw
            703 700 8:1 /var/lib/kubelet/pods/1f/volumes/kubernetes.io~empty-dir/spill /var/data rw - ext4 /dev/sda1 rw
            704 701 0:61 / /data/quorum/runs/memory rw - tmpfs tmpfs rw
            705 700 0:62 / /covered rw - tmpfs tmpfs rw
            706 705 8:1 /srv/runs /covered rw - ext4 /dev/sda1 rw
            """);

    @ParameterizedTest
    @CsvSource({
        "POD, /opt/spark/work-dir, /opt/spark/work-dir/runs, true",
        "POD, /opt/spark/work-dir, /tmp, true",
        "POD, /opt/spark/work-dir, /data/quorum/runs2, true",
        "POD, /opt/spark/work-dir, /var/data/runs, true",
        "POD, /opt/spark/work-dir, /data/quorum/runs/memory/a, true",
        "POD, /opt/spark/work-dir, /data/quorum/runs, false",
        "POD, /opt/spark/work-dir, /my disk/runs, false",
        "POD, /opt/spark/work-dir, /covered/runs, false",
        "POD, /data/quorum/runs, /data/quorum/runs/scores, false",
        "YARN_NODE, /yarn/container_1, /yarn/container_1/runs, true",
        "YARN_NODE, /data/quorum/runs/container_1, /data/quorum/runs/container_1, true",
        "YARN_NODE, /yarn/container_1, /srv/runs, false",
        "WORKER, /worker/driver-1, /worker/driver-1/runs, true",
        "WORKER, /data/quorum/runs/driver-1, /data/quorum/runs/driver-1/runs, false",
        "WORKER, /worker/driver-1, /srv/runs, false",
        "USER, /home/me, /home/me/runs, false"
    })
    void onlyTheDriversOwnStorageIsDeletedWithIt(DriverDisk disk, Path working, Path output, boolean deleted) {
        assertThat(disk.deletedWith(output, working, MOUNTS).isPresent()).isEqualTo(deleted);
    }

    @Test
    void theSubmissionSaysWhoseDiskItIs() {
        assertThat(DriverDisk.of(submitted("yarn", "client"))).isEqualTo(DriverDisk.USER);
        assertThat(DriverDisk.of(submitted("k8s://https://api", "client"))).isEqualTo(DriverDisk.USER);
        assertThat(DriverDisk.of(submitted("yarn", "cluster"))).isEqualTo(DriverDisk.YARN_NODE);
        assertThat(DriverDisk.of(submitted("spark://master:7077", "cluster"))).isEqualTo(DriverDisk.WORKER);
        assertThat(DriverDisk.of(
                        submitted("k8s://https://api", "client").set("spark.kubernetes.submitInDriver", "true")))
                .isEqualTo(DriverDisk.POD);
    }

    private static SparkConf submitted(String master, String mode) {
        return new SparkConf(false).setMaster(master).set("spark.submit.deployMode", mode);
    }
}
