package org.quorumsgd.backend.torch;

import com.sun.jna.Function;
import com.sun.jna.Memory;
import com.sun.jna.Pointer;
import java.lang.reflect.Field;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.spark.api.plugin.DriverPlugin;
import org.apache.spark.api.plugin.ExecutorPlugin;
import org.apache.spark.api.plugin.SparkPlugin;
import org.bytedeco.javacpp.Loader;
import org.jspecify.annotations.Nullable;

/**
 * Puts libtorch's lazy device in the place of a GPU. It computes real values on the CPU, but has its own tensors and rejects an operator that mixes
 * them with the host's. As a plugin of Spark, it does so on the executors.
 */
public final class LazyDevice implements SparkPlugin {
    static final TorchDevice DEVICE = new TorchDevice("lazy:0", true);

    static {
        TorchLibrary.enable();
        function("_ZN5torch4lazy22InitTorchScriptBackendEv").invokeVoid(new Object[0]);
    }

    private static Function function(String symbol) {
        return Function.getFunction(new Pointer(Loader.addressof(symbol).address()));
    }

    static <T> T using(Supplier<T> work) {
        String before = TorchLibrary.enable().device();
        report(DEVICE.name());
        try {
            return work.get();
        } finally {
            report(before);
        }
    }

    private static void report(String device) {
        TorchReport real = TorchLibrary.enable();
        try {
            Field report = TorchLibrary.class.getDeclaredField("report");
            report.setAccessible(true);
            report.set(null, new TorchReport(real.version(), real.threads(), real.oneDnn(), device));
        } catch (ReflectiveOperationException e) {
            throw new LinkageError(e.getMessage(), e);
        }
    }

    /** Returns how many single numbers this process has read from the device, by libtorch's own count. */
    static long numbersRead() {
        Memory string = new Memory(32);
        function("_ZN5torch4lazy18CreateMetricReportB5cxx11Ev").invokeVoid(new Object[] {string});
        Matcher count = Pattern.compile("_local_scalar_dense\\s+Value: (\\d+)")
                .matcher(string.getPointer(0).getString(0));
        return count.find() ? Long.parseLong(count.group(1)) : 0;
    }

    @Override
    public @Nullable DriverPlugin driverPlugin() {
        return null;
    }

    @Override
    public @Nullable ExecutorPlugin executorPlugin() {
        report(DEVICE.name());
        return null;
    }
}
