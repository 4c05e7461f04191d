package org.quorumsgd.data.table.scan;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.spark.sql.types.StructType;
import org.quorumsgd.config.Keys;
import org.quorumsgd.data.reading.StructFields;
import org.quorumsgd.data.table.column.Feature;
import org.quorumsgd.data.table.select.SelectedColumns;
import org.quorumsgd.run.Part;

/** Names the arrays and structs that are probably not read as the user meant, each with its cure. */
final class NestedDoubts {
    /** A struct with so many fields, each of which few rows have, stands for a map. */
    private static final int FEWEST_KEYS = 50;

    private static final double RARE_SHARE = 0.1;

    private NestedDoubts() {}

    /** Names the arrays that have become lists only because of a few rows. */
    static List<String> ofArrays(SelectedColumns before, SelectedColumns after, TableScan scan) {
        List<String> doubts = new ArrayList<>();
        for (int i = 0; i < before.features().size(); i++) {
            Feature feature = before.features().get(i);
            if (!feature.equals(after.features().get(i))) {
                scan.column(i)
                        .usualLength()
                        .ifPresent(length -> doubts.add("Column " + feature.name()
                                + " is read as a list of ids, whose order is ignored, because a few of its arrays do not have "
                                + length
                                + " elements; if their positions have a meaning, give all of them that length, and otherwise state \""
                                + feature.name() + "=list\" in " + Keys.DATA_COLUMN_KINDS.name()));
            }
        }
        return doubts;
    }

    static List<String> ofStructs(StructType schema, SelectedColumns columns, TableScan scan) {
        double most = RARE_SHARE * scan.count(Part.TRAINING);
        Map<String, Integer> rare = new TreeMap<>();
        for (int i = 0; i < columns.features().size(); i++) {
            Feature feature = columns.features().get(i);
            if (feature.kind().hasNumbers()
                    && !feature.isArray()
                    && scan.column(i).present(0) < most) {
                StructFields.withOuter(schema, feature.name())
                        .skip(1)
                        .max(Comparator.comparingInt(String::length))
                        .ifPresent(struct -> rare.merge(struct, 1, Integer::sum));
            }
        }
        return rare.entrySet().stream()
                .filter(struct -> struct.getValue() >= FEWEST_KEYS)
                .map(struct -> "Column " + struct.getKey() + " has " + struct.getValue()
                        + " fields that few rows have, and would be learnt better as a map; in SQL, from_json(to_json("
                        + struct.getKey() + "), 'map<string,double>') makes one")
                .toList();
    }
}
