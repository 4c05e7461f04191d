package org.quorumsgd.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.jna.Function;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.spark.executor.CoarseGrainedExecutorBackend;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DevicePluginTest {
    @AfterEach
    void everyGpuIsVisibleAgain() {
        Function.getFunction("c", "unsetenv").invokeInt(new Object[] {VisibleGpus.VARIABLE});
    }

    @Test
    void nativeLibrariesSeeTheGrantedGpu() {
        AssignedGpu.show(List.of("3"), null);
        assertThat(seen()).isEqualTo("3");
    }

    @Test
    void allGpusOfAMachineDoNotStayVisible() {
        AssignedGpu.show(List.of("2"), "0,1,2,3");
        assertThat(seen()).isEqualTo("2");
    }

    @Test
    void oneGpuThatTheContainerWasGivenStays() {
        AssignedGpu.show(List.of("0"), "GPU-7f2a");
        assertThat(seen())
                .as("nothing is set; the container's own value counts")
                .isNull();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            2,3           | 0,1         | 2 3
            3, 2          | 0,1         | 3 2
            2,3           | 1           | 3
            2,3           | 2,3         | 2 3
            1,2           | 0,1         | 1 2
            1,0           | 0,1         | 0 1
            MIG-a1,MIG-b2 | 1,0         | MIG-b2 MIG-a1
            MIG-a1,MIG-b2 | MIG-b2      | MIG-b2
            GPU-7f2a      | 5           | GPU-7f2a
            -1            | 0           | -1
            ''            | 0           | ''
            """)
    void workersStayWithinTheVisibleDevicesAndShareNone(String visible, String granted, String expected) {
        List<String> addresses = List.of(granted.split(","));

        Stream<Map<String, String>> seen = addresses.stream().map(address -> {
            Map<String, String> variables = new HashMap<>(Map.of(VisibleGpus.VARIABLE, visible));
            AssignedGpu.showToChild(address, addresses, variables);
            return variables;
        });

        assertThat(seen) // without CUDA_DEVICE_ORDER, which would give the numbers of the list another meaning
                .isEqualTo(Stream.of(expected.split(" "))
                        .map(device -> Map.of(VisibleGpus.VARIABLE, device))
                        .toList());
    }

    @Test
    void nativeLibrariesStayWithinTheVisibleDevices() {
        AssignedGpu.show(List.of("1"), "2,3");
        assertThat(seen()).isEqualTo("3");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {"2,3 | 5", "2,3 | 0,3", "2 | 0,1", "2,-1,3 | 0,1", "MIG-a1,MIG-b2 | MIG-c3"})
    void aGrantedGpuThatIsHiddenIsRefused(String visible, String granted) {
        assertThatThrownBy(() -> AssignedGpu.show(List.of(granted.split(",")), visible))
                .hasMessage("Invalid GPUs of an executor: " + granted + " (expected devices of CUDA_VISIBLE_DEVICES="
                        + visible + " or positions in it; the discovery script bin/gpus reports only those)");
        assertThat(seen()).isNull();
    }

    @Test
    void thisSparkNamesAllResourcesOfAnExecutor() throws NoSuchMethodException {
        assertThat(CoarseGrainedExecutorBackend.class
                        .getMethod(AssignedGpu.ALL_RESOURCES)
                        .getGenericReturnType())
                .hasToString(
                        "scala.collection.immutable.Map<java.lang.String, org.apache.spark.resource.ResourceInformation>");
    }

    private static @Nullable String seen() {
        return Function.getFunction("c", "getenv").invokeString(new Object[] {VisibleGpus.VARIABLE}, false);
    }
}
