package org.quorumsgd.score;

import java.util.List;
import org.apache.spark.rdd.RDD;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.expressions.Attribute;
import org.apache.spark.sql.catalyst.expressions.AttributeSet;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.SortOrder;
import org.apache.spark.sql.catalyst.expressions.UnsafeProjection;
import org.apache.spark.sql.catalyst.plans.physical.Partitioning;
import org.apache.spark.sql.execution.SparkPlan;
import org.apache.spark.sql.types.DataType;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.platform.compat.Seqs;
import scala.collection.Seq;

/** The physical operator of a {@link ScoringPlan}. Rows stay in their partitions and in their order. */
public final class ScoringExec extends SparkPlan {
    private static final long serialVersionUID = 1L;

    private final Seq<Attribute> inputs;
    private final Seq<Attribute> added;
    private final RowPass pass;
    private final SparkPlan child;

    public ScoringExec(Seq<Attribute> inputs, Seq<Attribute> added, RowPass pass, SparkPlan child) {
        this.inputs = inputs;
        this.added = added;
        this.pass = pass;
        this.child = child;
    }

    @Override
    public RDD<InternalRow> doExecute() {
        RowPass sent = pass;
        scala.collection.immutable.Seq<Expression> read = expressions(inputs);
        scala.collection.immutable.Seq<Attribute> given = Seqs.of(Seqs.list(child.output()));
        DataType[] types = Seqs.list(output()).stream().map(Attribute::dataType).toArray(DataType[]::new);
        int width = added.size();
        return child.execute()
                .toJavaRDD()
                .mapPartitionsWithIndex(
                        (partition, rows) -> sent.scored(
                                rows,
                                partition,
                                UnsafeProjection.create(read, given),
                                width,
                                UnsafeProjection.create(types)),
                        true)
                .rdd();
    }

    private static scala.collection.immutable.Seq<Expression> expressions(Seq<Attribute> attributes) {
        return Seqs.of(List.<Expression>copyOf(Seqs.list(attributes)));
    }

    @Override
    public scala.collection.immutable.Seq<Attribute> output() {
        return Seqs.concat(child.output(), added);
    }

    @Override
    public AttributeSet producedAttributes() {
        return AttributeSet.apply(expressions(added));
    }

    @Override
    public Partitioning outputPartitioning() {
        return child.outputPartitioning();
    }

    @Override
    public scala.collection.immutable.Seq<SortOrder> outputOrdering() {
        return Seqs.of(Seqs.list(child.outputOrdering()));
    }

    @Override
    public scala.collection.immutable.Seq<SparkPlan> children() {
        return Seqs.of(List.of(child));
    }

    /** Implements the method of Scala 2.12. */
    @SuppressWarnings("MissingOverride")
    public SparkPlan withNewChildrenInternal(scala.collection.IndexedSeq<SparkPlan> children) {
        return new ScoringExec(inputs, added, pass, children.head());
    }

    /** Implements the method of Scala 2.13. */
    @SuppressWarnings("MissingOverride")
    public SparkPlan withNewChildrenInternal(scala.collection.immutable.IndexedSeq<SparkPlan> children) {
        return new ScoringExec(inputs, added, pass, children.head());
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
        return other instanceof ScoringExec;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof ScoringExec exec && elements().equals(exec.elements());
    }

    @Override
    public int hashCode() {
        return elements().hashCode();
    }
}
