package org.quorumsgd.vector;

import com.sun.management.HotSpotDiagnosticMXBean;
import java.lang.management.ManagementFactory;

/** Which sums this JVM is fastest at. The JDK's vectors are far slower than loops unless its optimizing compiler has instructions for them. */
final class FastestSums {

    static final Sums HERE = has(Sums.MODULE) && has("jdk.management") && optimizes() && LaneSums.fitProcessor()
            ? new LaneSums()
            : PlainSums.LOOPS;

    private FastestSums() {}

    private static boolean has(String module) {
        return ModuleLayer.boot().findModule(module).isPresent();
    }

    private static boolean optimizes() {
        try {
            HotSpotDiagnosticMXBean jvm = ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
            return jvm != null
                    && jvm.getVMOption("TieredStopAtLevel").getValue().equals("4");
        } catch (IllegalArgumentException noHotSpot) {
            return false;
        }
    }
}
