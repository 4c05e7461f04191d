package org.quorumsgd.vector;

import com.sun.management.HotSpotDiagnosticMXBean;
import java.lang.management.ManagementFactory;

/** Tells whether the JDK's vectors can be used. Unless the optimizing compiler runs, they are far slower than plain loops. */
public final class ProcessorVectors {
    private static final boolean FAST = has(Sums.MODULE) && has("jdk.management") && optimizes();

    private ProcessorVectors() {}

    public static boolean areFast() {
        return FAST;
    }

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
