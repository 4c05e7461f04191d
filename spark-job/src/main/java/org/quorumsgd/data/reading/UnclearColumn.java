package org.quorumsgd.data.reading;

/**
 * A column of text that was probably meant as numbers or dates, but cannot be read as such without a guess.
 *
 * @param found what the column holds
 * @param option an example of the reader option that settles it; empty if only another value does
 */
public record UnclearColumn(String found, String expected, String option) {
    /** Returns the line that rejects the column as a feature or as the label. */
    public String problem(String name, boolean isLabel) {
        return "Invalid " + (isLabel ? "label " : "column ") + name + ": " + found + " (expected " + expected
                + "; " + remedy("\"%s\" to data.options")
                + (isLabel
                        ? ""
                        : ", or " + (option.isEmpty() ? "add " : "") + "\"!" + name
                                + "\" to data.features to leave the column out")
                + ")";
    }

    /** @param form says how an option is given, with %s in its place */
    public String remedy(String form) {
        return option.isEmpty() ? "correct that in the file" : "add an option such as " + form.replace("%s", option);
    }
}
