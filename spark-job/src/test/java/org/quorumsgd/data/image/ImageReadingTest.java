package org.quorumsgd.data.image;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.InvalidInputException;

final class ImageReadingTest {
    private static float[] read(float mean, float deviation, int pixel) {
        return ImageReading.of(Configuration.defaults(), List.of(1, 1, 1), List.of(mean), List.of(deviation))
                .ofFile(Pictures.grey(1, 1, new byte[] {(byte) pixel}), "seven.png");
    }

    @Test
    void aPictureIsRejectedOnlyByAModelOfAnotherScale() {
        assertThat(read(33, 78, 255)).containsExactly(255);
        assertThat(read(40, 1, 255)).containsExactly(255);
        assertThat(read(4.9f, 6, 16)).containsExactly(16);
        assertThatThrownBy(() -> read(0.13f, 0.31f, 33))
                .hasMessageStartingWith("Invalid image seven.png: pixels from 0 to 255, with a mean of 33 (expected");
        assertThatThrownBy(() -> read(4.9f, 6, 78)).isInstanceOf(InvalidInputException.class);
    }
}
