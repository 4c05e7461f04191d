package org.quorumsgd.config;

import java.util.List;

/** A line for the user. Each outlet decides by the level whether it shows the text, and how. */
public record Notice(Level level, String text) {
    /** Warnings are kept with the run; notes are only printed. */
    public enum Level {
        NOTE,
        WARNING
    }

    public static Notice note(String text) {
        return new Notice(Level.NOTE, text);
    }

    public static Notice warning(String text) {
        return new Notice(Level.WARNING, text);
    }

    /** Returns the texts of those notices that are warnings. */
    public static List<String> warnings(List<Notice> notices) {
        return notices.stream().filter(Notice::isWarning).map(Notice::text).toList();
    }

    public boolean isWarning() {
        return level == Level.WARNING;
    }

    /** Returns the line as a console shows it. */
    @Override
    public String toString() {
        return isWarning() ? "Warning: " + text : text;
    }
}
