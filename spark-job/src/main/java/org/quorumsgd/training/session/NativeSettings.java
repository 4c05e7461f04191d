package org.quorumsgd.training.session;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import org.apache.spark.api.java.JavaSparkContext;
import org.quorumsgd.engine.LocalProperties;
import org.quorumsgd.platform.driver.Computing;

/** What {@link Computing} says where the agents of an application compute; asked once. */
final class NativeSettings {
    private static final Map<String, Map<String, String>> BY_APPLICATION = new ConcurrentHashMap<>();

    private NativeSettings() {}

    static Map<String, String> of(JavaSparkContext context) {
        return context.isLocal()
                ? Computing.here()
                : BY_APPLICATION.computeIfAbsent(context.sc().applicationId(), application -> ask(context));
    }

    private static Map<String, String> ask(JavaSparkContext context) {
        int places = Math.max(1, context.defaultParallelism());
        List<Integer> all = IntStream.range(0, places).boxed().toList();
        try (LocalProperties restored = LocalProperties.save(context)) {
            context.setJobDescription("What the executors compute with");
            return Computing.together(context.parallelize(all, places)
                    .map(place -> Computing.here())
                    .collect());
        }
    }
}
