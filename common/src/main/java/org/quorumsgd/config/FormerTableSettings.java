package org.quorumsgd.config;

import java.util.Map;

/** Where the automatic settings of each earlier {@link Behaviour} differ from those of the next one. Stored runs depend on them. */
final class FormerTableSettings {
    private FormerTableSettings() {}

    static sealed class V3 extends TableSettings {
        V3(Map<Key<?>, Object> stated, TableSize size) {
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

    /** Also those of the first behaviour. */
    static final class V2 extends V3 {
        V2(Map<Key<?>, Object> stated, TableSize size) {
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
