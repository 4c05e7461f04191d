package org.quorumsgd.platform.driver;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.apache.spark.SparkConf;

/** Whose disk the driver's local files are on. */
enum DriverDisk {
    /** That of the machine on which the command was given: local mode and client mode. */
    USER,
    /** That of a pod, in Kubernetes' cluster mode. */
    POD,
    /** That of any node of YARN. */
    YARN_NODE,
    /** That of any worker of a standalone cluster. */
    WORKER;

    static DriverDisk of(SparkConf conf) {
        // In its pod, the driver is submitted again in client mode.
        if (conf.getBoolean("spark.kubernetes.submitInDriver", false)) {
            return POD;
        }
        if (!conf.get("spark.submit.deployMode", "client").equals("cluster")) {
            return USER;
        }
        String master = conf.get("spark.master", "local");
        if (master.startsWith("local")) {
            return USER;
        }
        return master.startsWith("k8s:") ? POD : master.equals("yarn") ? YARN_NODE : WORKER;
    }

    /** Whether the cluster manager has picked the machine, so that only shared storage can be found again. A pod's volumes have names. */
    boolean isAnyNode() {
        return this == YARN_NODE || this == WORKER;
    }

    /**
     * Returns what a path is deleted with, if the cluster manager deletes it after the driver's end.
     *
     * @param path absolute and without symbolic links, as is the working directory
     */
    Optional<String> deletedWith(Path path, Path workingDirectory, List<Mount> mounts) {
        Optional<Mount> mount = Mount.holding(path, mounts);
        boolean inWorkingDirectory = path.startsWith(workingDirectory);
        return switch (this) {
            case USER -> Optional.empty();
            case POD -> mount.filter(Mount::endsWithPod).map(own -> "the driver's pod");
            case YARN_NODE -> Optional.of("the driver's container").filter(container -> inWorkingDirectory);
            case WORKER ->
                Optional.of("the driver's directory on its worker")
                        .filter(directory -> inWorkingDirectory
                                && mount.filter(Mount::isOnNetwork).isEmpty());
        };
    }
}
