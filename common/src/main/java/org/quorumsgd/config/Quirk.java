package org.quorumsgd.config;

/** How a stored run differs from a new one, where its other files do not say so. Only the migration of a manifest sets these. */
public enum Quirk {
    /** A workbook's durations are read as times, and its escaped characters as they are stored. */
    RAW_WORKBOOK_VALUES,
    /** A JSON field with several shapes is text, and times inside Parquet's structs and arrays are not converted. */
    RAW_NESTED_VALUES,
    /** That text has no spaces between its values, as Spark 3 wrote it. Spark 4 would keep those of the file. */
    COMPACT_NESTED_TEXTS,
    /** Whole numbers become floating-point numbers if Parquet files differ in their type. */
    ROUNDED_WHOLE_NUMBERS,
    /** GeoJSON in one line is one row. */
    GEOJSON_AS_ONE_ROW,
    /** The model of the final training is only in {@code final/}. */
    FINAL_MODEL_APART,
    /** The SHA-256 of the table is that of the agents' records, and not that of its own rows. */
    HASHED_RECORDS,
    /** Fitting the table again may give the same records, but other bins or scales. */
    OTHER_BINS_AND_SCALES,
    /** Its preparation has ids and label statistics of fewer than five rows, and its table was not searched for ids or copies of the label. */
    RARE_IDS,
    /** The same PyTorch model may have exchanged other buffers than it does today. */
    OTHER_BUFFERS,
    /** The state of a PyTorch optimiser holds the rates of its last step, as the schedule has scaled them. */
    SCALED_RATES
}
