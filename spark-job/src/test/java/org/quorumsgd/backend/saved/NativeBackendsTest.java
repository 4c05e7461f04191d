package org.quorumsgd.backend.saved;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.InvalidInputException;

final class NativeBackendsTest {
    @Test
    void anotherSystemIsNamedRatherThanTheFullJarWhichWouldNotHelp() {
        Configuration mlp = Configuration.defaults();
        assertThatThrownBy(() -> NativeBackends.require(mlp, false, "Mac OS X aarch64"))
                .isInstanceOf(InvalidInputException.class)
                .hasMessage(
                        "Invalid model.preset: mlp (expected table on Mac OS X aarch64; Deeplearning4j and libtorch need x86-64 Linux)");
    }
}
