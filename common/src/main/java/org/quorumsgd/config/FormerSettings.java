package org.quorumsgd.config;

import java.util.Map;

/** Where the table preset's formulas in an earlier {@link Behaviour} differ from those of the next one. Stored runs depend on them. */
final class FormerSettings {
    private FormerSettings() {}

    static class TableV3 extends TableSettings {
        TableV3(Map<Key<?>, Object> stated, TableSize size) {
            super(stated, size);
        }

        @Override
        boolean isPredictable() {
            return false;
        }

        @Override
        boolean isWide() {
            return false;
        }

        @Override
        double leastImprovement() {
            return 0;
        }
    }

    static final class TableV2 extends TableV3 {
        TableV2(Map<Key<?>, Object> stated, TableSize size) {
            super(stated, size);
        }

        @Override
        int smallestJointBatch() {
            return 0;
        }

        @Override
        double plannedEpochs() {
            return Math.round(passes(rows))
                    * Math.round(Math.max(2, networks()) * Math.max(1, Math.min(2, Math.sqrt(agents / 2.0))))
                    / 2.0;
        }

        @Override
        double period(double steps) {
            return shortPeriod(steps);
        }

        @Override
        boolean isWarm() {
            return false;
        }

        @Override
        void choosePeriodRule() {}

        @Override
        void chooseStartOfAverage(double rounds) {}

        @Override
        void chooseAdaptation() {}
    }
}
