package org.quorumsgd.model.network;

import java.util.List;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.config.Keys;
import org.quorumsgd.model.features.Input;

/** The networks that {@code model.preset} names. A new preset is a constant of {@link ModelPreset} and a description here. */
public final class Presets {
    private static final Op POOL = new Op.MaxPool(2, 2, 0);

    private Presets() {}

    /**
     * Returns the preset that a configuration names.
     *
     * @param outputs the number of classes, or 1 for a number
     * @throws InvalidInputException if the preset does not fit the inputs
     */
    public static Architecture of(Configuration configuration, List<Input> inputs, int outputs) {
        double dropout = configuration.value(Keys.MODEL_DROPOUT);
        return switch (configuration.value(Keys.MODEL_PRESET)) {
            case MLP -> mlp(inputs, configuration.value(Keys.MODEL_HIDDEN), dropout, outputs);
            case LENET -> lenet(inputs, dropout, outputs);
            case BOFFI_CNN ->
                boffiCnn(
                        inputs,
                        configuration.value(Keys.MODEL_CHANNELS),
                        configuration.value(Keys.MODEL_BATCH_NORM),
                        configuration.value(Keys.MODEL_FULLY_CONNECTED),
                        dropout,
                        outputs);
            case RESNET -> resnet(inputs, configuration.value(Keys.MODEL_WIDTH), dropout, outputs);
            case TABLE -> TableNetwork.of(inputs, configuration.value(Keys.MODEL_HIDDEN), dropout, outputs);
            case FILE, PYTHON -> throw new IllegalArgumentException("A network in a file has no description");
        };
    }

    /**
     * Returns fully connected layers with ReLU and He initialization, and dropout in front of the last layer.
     *
     * @param hidden the units of each hidden layer; none gives a linear model
     */
    public static Architecture mlp(List<Input> inputs, List<Integer> hidden, double dropout, int outputs) {
        if (hidden.stream().anyMatch(units -> units < 1)) {
            throw InvalidInputException.of("Invalid hidden units: " + hidden + " (expected each at least 1)");
        }
        ArchitectureBuilder net = Architecture.builder(inputs);
        String x = net.flatten(Input.dense(inputs).name());
        for (int units : hidden) {
            x = relu(net, new Op.Linear(units, Initializer.he(net.width(x)), Initializer.ZERO), x);
        }
        net.add(xavier(net.width(x), outputs), net.dropout(dropout, x));
        return net.build();
    }

    /**
     * Returns LeNet as Caffe has it for MNIST: convolutions of 20 and 50 channels with 5 x 5 kernels, each with ReLU and pooling, then 500
     * units, all with Xavier initialization. Images of 1 x 28 x 28 give 431,080 parameters. Images below 16 pixels would vanish, so they
     * get 3 x 3 kernels that are padded to keep the size.
     */
    public static Architecture lenet(List<Input> inputs, double dropout, int outputs) {
        boolean padded = smallerSide(inputs, 4, "lenet") < 16;
        int kernel = padded ? 3 : 5;
        ArchitectureBuilder net = Architecture.builder(inputs);
        String x = Input.dense(inputs).name();
        for (int channels : List.of(20, 50)) {
            double area = kernel * kernel;
            Initializer weight = Initializer.xavier(area * net.width(x), area * channels);
            x = net.add(POOL, relu(net, new Op.Conv2d(channels, kernel, 1, padded ? kernel / 2 : 0, weight), x));
        }
        x = net.flatten(x);
        x = relu(net, xavier(net.width(x), 500), x);
        net.add(xavier(net.width(x), outputs), net.dropout(dropout, x));
        return net.build();
    }

    /**
     * Returns the network of Boffi and Slotine (2020, section 6): three convolutions with kernels 9, 5 and 3, each with ReLU, pooling and
     * batch normalization, then a fully connected layer with ReLU and dropout. Images below 32 pixels would vanish, so their convolutions
     * are padded to keep the size. Convolutions have He initialization. Fully connected layers with m inputs draw weights and biases from
     * U(-1/sqrt(m), 1/sqrt(m)).
     *
     * <p>The paper does not state the widths. The defaults are those of Zhang, Choromanska and LeCun (2015), whose feature maps it has.
     *
     * @param channels the channels of the three convolutions
     */
    public static Architecture boffiCnn(
            List<Input> inputs, List<Integer> channels, boolean batchNorm, int units, double dropout, int outputs) {
        boolean padded = smallerSide(inputs, 8, "boffi-cnn") < 32;
        List<Integer> kernels = List.of(9, 5, 3);
        ArchitectureBuilder net = Architecture.builder(inputs);
        String x = Input.dense(inputs).name();
        for (int i = 0; i < kernels.size(); i++) {
            int kernel = kernels.get(i);
            Initializer weight = Initializer.he((double) kernel * kernel * net.width(x));
            x = net.add(POOL, relu(net, new Op.Conv2d(channels.get(i), kernel, 1, padded ? kernel / 2 : 0, weight), x));
            x = batchNorm ? net.add(new Op.BatchNorm(), x) : x;
        }
        x = net.flatten(x);
        x = relu(net, uniform(net.width(x), units), x);
        net.add(uniform(net.width(x), outputs), net.dropout(dropout, x));
        return net.build();
    }

    /**
     * Returns a residual network (He et al. 2016) in the form of Page's "How to train your ResNet" (2018), which learns in few epochs. It
     * has up to four stages, each of which halves the image and doubles the channels, until fewer than 6 pixels are left. A stage is a
     * convolution with max pooling, followed by a residual block of two convolutions. Every convolution has 3 x 3 kernels, batch
     * normalization and ReLU. The mean of each channel feeds one fully connected layer. Images of 3 x 32 x 32 and a width of 32 give three
     * stages and 24 million multiply-adds.
     *
     * <p>The first stage keeps the size of images below 24 pixels, and quarters that of images from 96 pixels on.
     *
     * @param width the channels of the first stage
     */
    public static Architecture resnet(List<Input> inputs, int width, double dropout, int outputs) {
        int side = smallerSide(inputs, 2, "resnet");
        ArchitectureBuilder net = Architecture.builder(inputs);
        String x = Input.dense(inputs).name();
        for (int stage = 0;
                stage == 0
                        || (stage < 4
                                && Math.min(net.shape(x).get(1), net.shape(x).get(2)) >= 6);
                stage++) {
            int channels = width << stage;
            x = convolution(net, channels, stage == 0 && side >= 96 ? 2 : 1, x);
            x = relu(net, new Op.BatchNorm(), stage == 0 && side < 24 ? x : net.add(POOL, x));
            String inner = relu(net, new Op.BatchNorm(), convolution(net, channels, 1, x));
            x = net.add(new Op.Add(), x, relu(net, new Op.BatchNorm(), convolution(net, channels, 1, inner)));
        }
        x = net.add(new Op.GlobalAveragePool(), x);
        net.add(uniform(net.width(x), outputs), net.dropout(dropout, x));
        return net.build();
    }

    /** In front of batch normalization the scale of the weights only sets their speed, and these small ones learn faster than He's. */
    private static String convolution(ArchitectureBuilder net, int channels, int stride, String from) {
        return net.add(new Op.Conv2d(channels, 3, stride, 1, Initializer.fanInUniform(9.0 * net.width(from))), from);
    }

    private static String relu(ArchitectureBuilder net, Op op, String from) {
        return net.add(Op.Activation.RELU, net.add(op, from));
    }

    private static Op xavier(int inputs, int outputs) {
        return new Op.Linear(outputs, Initializer.xavier(inputs, outputs), Initializer.ZERO);
    }

    private static Op uniform(int inputs, int outputs) {
        return new Op.Linear(outputs, Initializer.fanInUniform(inputs), Initializer.fanInUniform(inputs));
    }

    private static int smallerSide(List<Input> inputs, int least, String preset) {
        List<Integer> image = Shapes.asImage(Input.dense(inputs));
        int side = Math.min(image.get(1), image.get(2));
        if (side < least) {
            throw InvalidInputException.of("Invalid input " + Shapes.text(Input.dense(inputs)) + ": " + side
                    + " pixels (expected at least " + least + " for " + preset + ")");
        }
        return side;
    }
}
