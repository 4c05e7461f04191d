package org.quorumsgd.config;

import java.util.List;
import java.util.regex.Pattern;

/** The secrets among {@code python.arguments}, each {@code name=value}. A saved model gets them from its environment ({@code definition.py}). */
public final class PythonArguments {
    /** Names and values that only sound like secrets. A saved model must keep them. */
    private static final Pattern HARMLESS =
            Pattern.compile("(?is)(\\w*_)?(pad|bos|eos|unk|sep|cls|mask|start|end|stop)_token(_id)?=.*"
                    + "|\\w+_(col|column|type|file|path|dir)=[^:=]*"
                    + "|\\w+_token=(<.*>|\\[.*])|\\w+_token_id=\\d+|token_\\w+=([a-z]{1,8}|\\d{1,9})"
                    + "|\\w+=(true|false|null)?"
                    + "|(?!\\w*(passw|pwd|secret))\\w+=-?\\d{0,5}(\\.\\d+)?(e-?\\d+)?");

    /** Further names, and the tokens of Hugging Face, OpenAI, GitHub and Databricks under any name. */
    private static final Pattern SECRET = Pattern.compile(
            "(?is)(\\w*_)?(auth|pwd|pass)=.*|\\w+_key=\"?[a-z0-9]{32,}\"?|\\w+=\"?(hf_|sk-|gh[pousr]_|github_pat_|dapi)[\\w-]{30,}\"?");

    /** A shorter value may well occur by itself as an ordinary word. */
    private static final int SHORTEST_TELLING_VALUE = 12;

    private PythonArguments() {}

    /** Returns the arguments with a mask for each whole value that is or contains a secret. */
    public static List<String> masked(List<String> arguments) {
        return arguments.stream()
                .map(argument -> isSecret(argument) ? name(argument) + "=" + Secrets.MASK : argument)
                .toList();
    }

    /** Lets {@link Secrets} mask these values whole, which may have any characters and may come back in an error of the user's code. */
    static void remember(List<String> arguments) {
        for (String argument : arguments) {
            if (isSecret(argument) && !argument.contains(Secrets.MASK)) {
                Secrets.remember(argument, name(argument) + "=" + Secrets.MASK);
                String value = argument.substring(name(argument).length() + 1);
                if (value.length() >= SHORTEST_TELLING_VALUE) {
                    Secrets.remember(value, Secrets.MASK);
                }
            }
        }
    }

    private static boolean isSecret(String argument) {
        return !HARMLESS.matcher(argument).matches()
                && (Secrets.isSecretKey(name(argument))
                        || SECRET.matcher(argument).matches()
                        || !Secrets.maskedByForm(argument).equals(argument));
    }

    private static String name(String argument) {
        return argument.substring(0, argument.indexOf('='));
    }
}
