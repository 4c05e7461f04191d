package org.quorumsgd.report;

import java.util.ArrayList;
import java.util.List;

/** Which configuration is best, by how much and how surely, and what to do next. */
public record Verdict(List<String> sentences, NextStep next) {
    /** Returns it in a few lines, for a console. */
    public List<String> lines() {
        List<String> lines = new ArrayList<>(sentences);
        lines.add("Next: " + next.text() + (next.command() == null ? "" : ": " + next.command()));
        return lines;
    }
}
