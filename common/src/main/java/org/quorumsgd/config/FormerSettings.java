package org.quorumsgd.config;

import java.util.Map;

/** Where the automatic settings of each earlier {@link Behaviour} differ from those of the next one. Stored runs depend on them. */
final class FormerSettings {
    private FormerSettings() {}

    static class V5 extends AutomaticSettings {
        @Override
        public boolean completesCouplings() {
            return false;
        }

        @Override
        boolean probesLargeModels() {
            return true;
        }
    }

    static class V4 extends V5 {
        @Override
        boolean steersPython() {
            return false;
        }

        @Override
        boolean delaysExchanges() {
            return false;
        }

        @Override
        public boolean shardsLargeModels() {
            return false;
        }

        @Override
        public boolean compressesBothWays() {
            return false;
        }

        @Override
        public boolean isAlikeEverywhere() {
            return false;
        }

        @Override
        public boolean watchesCoupling() {
            return false;
        }

        @Override
        public AutomaticSettings ofCommands() {
            return new V4();
        }
    }

    static class V3 extends V4 {
        @Override
        TableSettings table(Map<Key<?>, Object> stated, TableSize size) {
            return new TableV3(stated, size);
        }

        @Override
        public boolean hasLongRounds() {
            return false;
        }

        @Override
        public boolean followsResources() {
            return false;
        }

        @Override
        public boolean shardsImages() {
            return false;
        }
    }

    /** Also those of the first behaviour. */
    static final class V2 extends V3 {
        @Override
        TableSettings table(Map<Key<?>, Object> stated, TableSize size) {
            return new TableV2(stated, size);
        }

        @Override
        public boolean choosesAgents() {
            return false;
        }

        @Override
        public boolean shardsForSpeed() {
            return false;
        }
    }

    private static class TableV3 extends TableSettings {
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

    private static final class TableV2 extends TableV3 {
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
