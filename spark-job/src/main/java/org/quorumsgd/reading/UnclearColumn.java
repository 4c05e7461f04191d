package org.quorumsgd.reading;

/**
 * A column of text that was probably meant as numbers or dates, but cannot be read as such without a guess.
 *
 * @param found what the column holds
 * @param option an example of the reader option that settles it
 */
public record UnclearColumn(String found, String expected, String option) {
    /** Returns the line that rejects the column as a feature or as the label. */
    public String problem(String name, boolean isLabel) {
        return "Invalid " + (isLabel ? "label " : "column ") + name + ": " + found + " (expected " + expected
                + "; add an option such as \"" + option + "\" to data.options"
                + (isLabel ? "" : ", or \"!" + name + "\" to data.features to leave the column out") + ")";
    }
}
