package org.quorumsgd.score;

import java.util.ArrayList;
import java.util.List;
import org.apache.spark.sql.ExperimentalMethods;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.catalyst.expressions.Attribute;
import org.apache.spark.sql.catalyst.expressions.AttributeSet;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.execution.SparkPlan;
import org.apache.spark.sql.execution.SparkStrategy;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.platform.compat.Seqs;
import scala.Option;
import scala.collection.Seq;

/**
 * The logical operator that scores rows: its output is the child's, followed by the added attributes. A UDF would see one row at a time,
 * and {@code mapPartitions} would make all columns anew. Spark copies the operator by reflection, so its constructor is public and takes
 * the elements of the product.
 */
public final class ScoringPlan extends LogicalPlan {
    private static final SparkStrategy STRATEGY = new Strategy();

    private final Seq<Attribute> inputs;
    private final Seq<Attribute> added;
    private final RowPass pass;
    private final LogicalPlan child;

    /** Spark copies a plan in the session that is about to run it, so every such session learns the strategy here. */
    public ScoringPlan(Seq<Attribute> inputs, Seq<Attribute> added, RowPass pass, LogicalPlan child) {
        this.inputs = inputs;
        this.added = added;
        this.pass = pass;
        this.child = child;
        Option<SparkSession> session = SparkSession.getActiveSession();
        if (session.isDefined()) {
            teach(session.get());
        }
    }

    /** Adds the strategy, which applies to this operator alone, to a session's planner. */
    static synchronized void teach(SparkSession session) {
        ExperimentalMethods methods = session.experimental();
        List<SparkStrategy> strategies = new ArrayList<>(Seqs.list(methods.extraStrategies()));
        if (!strategies.contains(STRATEGY)) {
            strategies.add(STRATEGY);
            methods.extraStrategies_$eq(Seqs.of(strategies));
        }
    }

    private static final class Strategy extends SparkStrategy {
        @Override
        public scala.collection.immutable.Seq<SparkPlan> apply(LogicalPlan plan) {
            return Seqs.of(
                    plan instanceof ScoringPlan scoring
                            ? List.<SparkPlan>of(new ScoringExec(
                                    scoring.inputs, scoring.added, scoring.pass, planLater(scoring.child)))
                            : List.of());
        }
    }

    @Override
    public scala.collection.immutable.Seq<Attribute> output() {
        return Seqs.concat(child.output(), added);
    }

    @Override
    public AttributeSet producedAttributes() {
        return AttributeSet.apply(Seqs.of(List.<Expression>copyOf(Seqs.list(added))));
    }

    @Override
    public scala.collection.immutable.Seq<LogicalPlan> children() {
        return Seqs.of(List.of(child));
    }

    /** Implements the method of Scala 2.12. */
    @SuppressWarnings("MissingOverride")
    public LogicalPlan withNewChildrenInternal(scala.collection.IndexedSeq<LogicalPlan> children) {
        return new ScoringPlan(inputs, added, pass, children.head());
    }

    /** Implements the method of Scala 2.13. */
    @SuppressWarnings("MissingOverride")
    public LogicalPlan withNewChildrenInternal(scala.collection.immutable.IndexedSeq<LogicalPlan> children) {
        return new ScoringPlan(inputs, added, pass, children.head());
    }

    private List<Object> elements() {
        return List.of(inputs, added, pass, child);
    }

    @Override
    public Object productElement(int n) {
        return elements().get(n);
    }

    @Override
    public int productArity() {
        return elements().size();
    }

    @Override
    public boolean canEqual(Object other) {
        return other instanceof ScoringPlan;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof ScoringPlan plan && elements().equals(plan.elements());
    }

    @Override
    public int hashCode() {
        return elements().hashCode();
    }
}
