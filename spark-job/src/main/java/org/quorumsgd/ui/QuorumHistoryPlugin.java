package org.quorumsgd.ui;

import java.util.List;
import org.apache.spark.SparkConf;
import org.apache.spark.scheduler.SparkListener;
import org.apache.spark.status.AppHistoryServerPlugin;
import org.apache.spark.status.ElementTrackingStore;
import org.apache.spark.ui.SparkUI;
import org.quorumsgd.platform.compat.Seqs;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import scala.collection.immutable.Seq;

/** Puts the tab into the History Server, which finds this class by its service file. */
public final class QuorumHistoryPlugin implements AppHistoryServerPlugin {
    private static final Logger LOG = LoggerFactory.getLogger(QuorumHistoryPlugin.class);

    /** Behind the tabs of Spark's own. */
    private static final int DISPLAY_ORDER = 100;

    /** The server makes one before it reads a log to its end. */
    public QuorumHistoryPlugin() {
        OnlyEvents.install();
    }

    @Override
    public Seq<SparkListener> createListeners(SparkConf conf, ElementTrackingStore store) {
        return Seqs.of(List.of(new RunListener(store)));
    }

    @Override
    public void setupUI(SparkUI ui) {
        RunReader reader = new RunReader(ui.store().store());
        if (!reader.runs().isEmpty() || reader.batch().isPresent()) {
            try {
                QuorumTab.install(ui, QuorumTab.Source.EVENT_LOG);
            } catch (LinkageError e) { // It would take Spark's own pages of the application with it.
                LOG.warn(
                        "There is no Quorum tab, because Quorum's jars are built for another version of Spark: {}",
                        e.toString());
            }
        }
    }

    @Override
    public int displayOrder() {
        return DISPLAY_ORDER;
    }
}
