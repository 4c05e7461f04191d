package org.quorumsgd.config;

/** How much is detected when a table is read. */
public enum Detection implements Choice {
    /** Titles, totals, doubled quotes, spellings of missing, written numbers and dates, indices of data frames and lake tables. */
    FULL,

    /** Only the separator, the header and plain types, as for runs that have no reading.json. */
    BASIC
}
