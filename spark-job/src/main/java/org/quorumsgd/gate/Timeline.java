package org.quorumsgd.gate;

/**
 * Where the last good night lies in tonight's table. Times are NaN unless both are split by the same time column.
 *
 * @param heldOutFrom the time from which that night held rows out
 * @param knownUntil the time of its newest row
 * @param newest the time of tonight's newest row
 * @param holiday how long labels may collapse without counting as an accident
 */
record Timeline(double heldOutFrom, double knownUntil, double newest, double holiday) {
    static final Timeline NONE = new Timeline(Double.NaN, Double.NaN, Double.NaN, Double.NaN);
}
