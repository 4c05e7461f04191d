package org.quorumsgd.config;

import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigValueFactory;
import java.math.BigDecimal;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** What was meant by a key or a value that is spelled as in another tool or language. */
final class OtherSpellings {
    private static final int LONGEST = 200;

    /** Names in PyTorch, Hugging Face, Lightning, scikit-learn, XGBoost and Spark ML, without their separators and capitals. */
    private static final Map<Key<?>, String> NAMES = Map.ofEntries(
            Map.entry(
                    Keys.LEARNING_RATE_INITIAL,
                    "(optimi[sz]er|train(ing)?)?(lr|learningrate)|baselr|eta|stepsize|learningrateinit"),
            Map.entry(Keys.LEARNING_RATE_SCHEDULE, "(lr)?scheduler?(type)?"),
            Map.entry(Keys.LEARNING_RATE_WARM_UP_EPOCHS, "warmup(steps|ratio|epochs)?"),
            Map.entry(Keys.OPTIMISER_NAME, "optim|optimizer(name|type)?|solver"),
            Map.entry(Keys.OPTIMISER_MOMENTUM, "(adam)?beta1"),
            Map.entry(Keys.EPOCHS, "(n|num|max)(train)?epochs?|maxiter"),
            Map.entry(Keys.ROUNDS, "(n|num|max)(steps|rounds?)|iterations"),
            Map.entry(Keys.BATCH_SIZE, "(perdevice)?(train|mini)?batchsize|bs"),
            Map.entry(Keys.AGENTS, "(n|num)?(workers|replicas)|(n|num)agents|worldsize|p"),
            Map.entry(Keys.SEED, "random(seed|state)"),
            Map.entry(Keys.COUPLING_GAIN, "k|couplingstrength"),
            Map.entry(Keys.COUPLING_PERIOD, "tau|(local|inner)steps|syncevery|communicationperiod"),
            Map.entry(Keys.GRADIENT_CLIP_NORM, "maxgradnorm|grad(ient)?clip(val|norm|ping)?"),
            Map.entry(Keys.SELECTION_PATIENCE, "earlystopping(rounds|patience)?"),
            Map.entry(Keys.MODEL_HIDDEN, "hidden(layer)?(sizes?|units|dims?)|layers"),
            Map.entry(Keys.DATA_PATH, "data|dataset|datadir|trainfile"),
            Map.entry(Keys.DATA_LABEL_COLUMN, "(data)?(label|target)(col|column)?"));

    private OtherSpellings() {}

    /** Returns one of the known names. */
    static Optional<String> ofKey(String name, List<String> known) {
        String plain = plain(name);
        return known.stream()
                .filter(each -> plain(each).equals(plain.replace("optimizer", "optimiser")))
                .findFirst()
                .or(() -> NAMES.entrySet().stream()
                        .filter(entry -> plain.matches(entry.getValue()))
                        .map(entry -> entry.getKey().name())
                        .filter(known::contains)
                        .findFirst());
    }

    private static String plain(String name) {
        return name.toLowerCase(Locale.ROOT).replaceAll("[^a-z0-9]", "");
    }

    /** Returns a value that the key accepts. */
    static Optional<String> ofValue(Key<?> key, String value) {
        if (value.length() > LONGEST || (key.isText() && !key.expected().contains("one of "))) {
            return Optional.empty();
        }
        String bare = value.replaceAll("^['\u2018\u201c\u201e]|['\u2019\u201c\u201d]$|;$", "")
                .replace('\u2212', '-');
        String lower = bare.toLowerCase(Locale.ROOT);
        boolean hasThousands = bare.matches("[1-9]\\d{0,2}([,._ ']\\d{3})+") && key.kind() != ValueKind.NUMBER;
        return Stream.of(
                        bare,
                        lower.replaceAll("[_ ]", "-").replace("center", "centre"),
                        lower.replaceAll("[_ ]", ""),
                        lower.equals("none") ? "null" : bare,
                        hasThousands ? bare.replaceAll("\\D", "") : bare,
                        bare.matches("-?\\d+,\\d+([eE]-?\\d+)?") ? bare.replace(',', '.') : bare,
                        bare.matches("\\d+(\\.\\d+)? ?%")
                                ? new BigDecimal(bare.replaceAll("[ %]", ""))
                                        .movePointLeft(2)
                                        .toPlainString()
                                : bare,
                        bare.matches("\\(?[-\\d., ]+\\)?") ? "[" + bare.replaceAll("[()]", "") + "]" : bare)
                .filter(meant -> !meant.equals(value) && accepts(key, meant))
                .findFirst();
    }

    private static boolean accepts(Key<?> key, String text) {
        try {
            return text.matches("[\\w.-]+|\\[[-\\d., ]+]")
                    && key.read(ConfigFactory.parseString("v = " + text)
                                    .root()
                                    .getOrDefault("v", ConfigValueFactory.fromAnyRef(null)))
                            .isPresent();
        } catch (ConfigException e) {
            return false;
        }
    }
}
