package org.quorumsgd.data.arrow;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.spark.SparkContext;
import org.apache.spark.broadcast.Broadcast;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.types.StructType;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.config.Keys;
import org.quorumsgd.config.SplitBy;
import org.quorumsgd.data.ComposedText;
import org.quorumsgd.data.reading.TaskErrors;
import org.quorumsgd.data.split.SpreadCopies;
import org.quorumsgd.platform.driver.Shipped;
import org.quorumsgd.platform.io.HadoopFiles;
import org.quorumsgd.run.SplitRule;

/** The rows of a table as the agents get them: with their ids numbered, and in {@link Groups} if the run has any. */
public final class AgentRows {
    private final ArrowTable table;
    private final Shipped<Vocabularies> vocabularies;
    private final RowForm form;
    private final List<String> notes;
    private final KeyedRows rows;
    private final RowCounts counts;

    /**
     * Reads the table twice more for its groups. The entity column makes groups too if the model reads it, and a
     * minibatch has room for the largest one, and for two average ones.
     *
     * @param batchSize the rows of a minibatch
     * @param earlier those of a warm start
     * @throws InvalidInputException if a group is too large, or a column does not suit its role
     */
    public AgentRows(ArrowTable table, Configuration configuration, int batchSize, Vocabularies earlier) {
        this.table = table;
        Map<String, String> numbered = ArrowColumns.numbered(configuration);
        requireLearntGroups(table.split(), numbered, configuration);
        this.vocabularies = new Shipped<>(table.census.vocabularies(earlier));
        RowForm single = new RowForm(numbered, vocabularies.model().sizes(), null, null, 1);
        Optional<String> stated = configuration.value(Keys.DATA_GROUP_COLUMN);
        Optional<String> group = stated.or(() -> configuration.value(Keys.DATA_ENTITY_COLUMN))
                .map(ComposedText::of)
                .filter(List.of(table.schema().fieldNames())::contains)
                .filter(name -> stated.isPresent()
                        || Groups.canCompare(table.schema().apply(name).dataType()));
        this.form = group.flatMap(column -> grouped(single, column, configuration, batchSize))
                .orElse(single);
        this.notes = group.filter(any -> form.group() == null).stream()
                .map(column -> "Minibatches mix the entities of " + column + ", because they have too many rows for "
                        + Keys.BATCH_SIZE.name() + ". If the loss compares an entity's rows, state "
                        + Keys.DATA_GROUP_COLUMN.name())
                .toList();
        this.rows = formed(table.rows);
        this.counts = form.group() == null ? table.census.counts : new Census(rows, Map.of(), 1).counts;
    }

    /** Nothing tells whether a row's place in its group is a time, or whether groups may be divided. */
    private static void requireLearntGroups(
            SplitRule split, Map<String, String> numbered, Configuration configuration) {
        if (split.by() == SplitBy.ENTITY
                && !configuration.stated().hasValue(Keys.DATA_ENTITY_COLUMN)
                && split.validationFraction() + split.testFraction() > 0
                && numbered.containsKey(split.columns().get(0))) {
            throw InvalidInputException.of("Invalid split: it holds out whole groups of "
                    + split.columns().get(0)
                    + ", whose ids the model would never learn (expected " + Keys.DATA_TIME_COLUMN.name() + ", a "
                    + Keys.DATA_SPLIT_COLUMN.name() + " that names validation rows, or "
                    + Keys.DATA_ENTITY_COLUMN.name() + " to judge the model on unknown ids)");
        }
    }

    private Optional<RowForm> grouped(RowForm single, String column, Configuration configuration, int batchSize) {
        boolean isStated = configuration.value(Keys.DATA_GROUP_COLUMN).isPresent();
        String order = configuration
                .value(Keys.DATA_ORDER_COLUMN)
                .map(ComposedText::of)
                .orElse(null);
        Groups.Sizes sizes = new Groups(table.rows, column, order).sizes();
        double mean = (double) table.trainingRows() / sizes.trainingGroups();
        boolean fits = Groups.hasRoomFor(sizes.mostBytes());
        if (isStated && !fits) {
            throw Groups.tooLarge(column, sizes.largest());
        }
        return isStated || (fits && Math.max(2 * mean, sizes.mostRows()) <= batchSize)
                ? Optional.of(single.grouped(column, order, mean))
                : Optional.empty();
    }

    private KeyedRows formed(KeyedRows given) {
        SparkContext context = given.session().sparkContext();
        String group = form.group();
        if (group != null) {
            return new Groups(given, group, form.order()).nested(form, table.id, vocabularies.in(context));
        }
        return form.numbered().isEmpty() ? given : given.numbered(form.numbered(), vocabularies.in(context));
    }

    public ArrowTable table() {
        return table;
    }

    public RowForm form() {
        return form;
    }

    public Broadcast<Vocabularies> vocabularies(SparkContext context) {
        return vocabularies.in(context);
    }

    /** Returns what the user should know about the reading, the split and the groups. */
    public List<String> notes() {
        return Stream.concat(table.notes().stream(), notes.stream()).toList();
    }

    /** Returns the training rows, as if each minibatch had exactly so many. */
    public long examplesPerEpoch(int batchSize) {
        return Math.round((double) counts.rows[KeyedRows.TRAINING] * batchSize / form.groupsFor(batchSize));
    }

    /** Returns a few training rows or groups as an Arrow stream; they depend only on the table's values. */
    public byte[] sample() {
        return stream(counts.sample.values().stream());
    }

    /** Does the same for those that need the most memory. There are none if all have the same size. */
    public byte[] largest() {
        int least = counts.sample.values().stream()
                .mapToInt(row -> row.length)
                .min()
                .orElseThrow();
        return stream(counts.largest.rows().filter(row -> row.length > least));
    }

    private byte[] stream(Stream<byte[]> values) {
        boolean isNumbered = form.group() != null;
        StructType counted = isNumbered ? rows.schema() : table.schema();
        Numbering numbering = new Numbering(counted, isNumbered ? Map.of() : form.numbered(), vocabularies.model());
        return ArrowOutput.bytes(
                rows.schema(),
                values.map(bytes -> numbering
                                .apply(KeyedRows.values(bytes, counted))
                                .copy())
                        .toList());
    }

    /**
     * Partitions the rows among the agents, and writes each agent's to files in the order of {@link SpreadCopies}.
     *
     * @param directory that all machines see; the caller removes it after the training
     * @throws InvalidInputException if the rows are not those that were counted
     */
    public ArrowPartitions partition(SparkSession session, int agents, HadoopFiles files, String directory) {
        KeyedRows dealt = rows.session().sparkContext().isStopped() ? formed(table.rowsIn(session)) : rows;
        StructType schema = rows.schema();
        StructType written = ArrowPartition.withId(schema, table.id.filter(any -> form.group() == null));
        List<ArrowPartition> partitions = TaskErrors.unwrapped(() -> SpreadCopies.of(dealt.table(), agents)
                .mapPartitionsWithIndex(
                        (agent, own) -> List.of(ArrowPartition.write(own, schema, written, files, directory, agent))
                                .iterator(),
                        true)
                .collect());
        if (partitions.stream().mapToLong(ArrowPartition::checksum).sum() != counts.checksum) {
            throw InvalidInputException.of(
                    "Invalid table: its rows changed between two readings (expected the same rows each time;"
                            + " write the query's result to files, or wait until the table is complete)");
        }
        return new ArrowPartitions(files, directory, partitions);
    }
}
