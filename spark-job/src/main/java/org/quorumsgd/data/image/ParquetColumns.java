package org.quorumsgd.data.image;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.parquet.column.ColumnDescriptor;
import org.apache.parquet.schema.GroupType;
import org.apache.parquet.schema.MessageType;
import org.apache.parquet.schema.PrimitiveType.PrimitiveTypeName;
import org.apache.parquet.schema.Type;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.platform.io.DataProblems;

/**
 * The image and the label column of one Parquet file.
 *
 * @param image where the pixels or the bytes of an image file are
 * @param label null where the file's folder says it
 */
record ParquetColumns(
        MessageType projection,
        Form form,
        ColumnDescriptor image,
        @Nullable ColumnDescriptor label) {
    /** How a column holds images. */
    enum Form {
        /** A binary: pixels, or a PNG, JPEG, ... */
        BYTES,
        /** A list of numbers, also of lists. */
        NUMBERS,
        /** The struct of Spark's image source. */
        OPENCV,
        /** A vector of Spark ML, dense or sparse. */
        VECTOR
    }

    private static final List<String> OPENCV_FIELDS = List.of("height", "width", "mode", "data");
    private static final List<String> VECTOR_FIELDS = List.of("size", "indices", "values");
    private static final List<PrimitiveTypeName> BINARIES =
            List.of(PrimitiveTypeName.BINARY, PrimitiveTypeName.FIXED_LEN_BYTE_ARRAY);
    private static final List<PrimitiveTypeName> NUMBERS = List.of(
            PrimitiveTypeName.FLOAT, PrimitiveTypeName.DOUBLE, PrimitiveTypeName.INT32, PrimitiveTypeName.INT64);

    /** @param labelOfFolder whether the file's folder gives the label, where no column does */
    static ParquetColumns of(
            String file, MessageType schema, String imageName, String labelName, boolean labelOfFolder) {
        DataProblems problems = new DataProblems();
        boolean hasLabel = schema.containsField(labelName);
        for (String name : hasLabel || labelOfFolder ? List.of(imageName) : List.of(imageName, labelName)) {
            if (!schema.containsField(name)) {
                String present = String.join(
                        ", ", schema.getFields().stream().map(Type::getName).toList());
                problems.invalid("column in " + file, name, "one of its columns: " + present);
            }
        }
        problems.throwIfAny();
        Optional<Type> image = pixels(schema.getType(imageName));
        if (image.isEmpty()) {
            problems.invalid(
                    "type of column " + imageName + " in " + file,
                    oneLine(schema.getType(imageName)),
                    "binary, a list of numbers, or a struct with the bytes of an image");
        }
        List<Type> columns = new ArrayList<>(image.stream().toList());
        if (hasLabel) {
            columns.add(schema.getType(labelName));
            if (!isLabel(schema.getType(labelName))) {
                problems.invalid(
                        "type of column " + labelName + " in " + file,
                        oneLine(schema.getType(labelName)),
                        "a number or a text");
            }
        }
        problems.throwIfAny();
        MessageType projection = new MessageType(schema.getName(), columns);
        int fields = image.orElseThrow() instanceof GroupType group ? group.getFieldCount() : 0;
        boolean isOpenCv = fields == OPENCV_FIELDS.size();
        boolean isVector = fields == VECTOR_FIELDS.size();
        ColumnDescriptor pixels = column(projection, imageName, isOpenCv ? "data" : isVector ? "values" : "");
        Form form = isOpenCv
                ? Form.OPENCV
                : isVector ? Form.VECTOR : BINARIES.contains(primitive(pixels)) ? Form.BYTES : Form.NUMBERS;
        return new ParquetColumns(projection, form, pixels, hasLabel ? column(projection, labelName, "") : null);
    }

    private static ColumnDescriptor column(MessageType schema, String name, String field) {
        return schema.getColumns().stream()
                .filter(column -> column.getPath()[0].equals(name))
                .filter(column -> field.isEmpty() || column.getPath()[1].equals(field))
                .findFirst()
                .orElseThrow();
    }

    /** A field of {@link Form#OPENCV} or {@link Form#VECTOR}. */
    ColumnDescriptor field(String name) {
        return column(projection, image.getPath()[0], name);
    }

    private static boolean isLabel(Type type) {
        boolean isPlain = type.isPrimitive() && !type.isRepetition(Type.Repetition.REPEATED);
        String meaning = String.valueOf(type.getLogicalTypeAnnotation());
        return isPlain
                && type.asPrimitiveType().getPrimitiveTypeName() != PrimitiveTypeName.INT96
                && (meaning.equals("null") || meaning.startsWith("INTEGER") || meaning.matches("STRING|ENUM"));
    }

    /** The part of an image's column that is read; nothing where it holds no image. */
    private static Optional<Type> pixels(Type type) {
        if (!type.isPrimitive() && !type.isRepetition(Type.Repetition.REPEATED)) {
            GroupType struct = type.asGroupType();
            for (List<String> fields : List.of(OPENCV_FIELDS, VECTOR_FIELDS)) {
                if (fields.stream().allMatch(struct::containsField)) {
                    return Optional.of(struct.withNewFields(
                            fields.stream().map(struct::getType).toList()));
                }
            }
            if (struct.containsField("bytes") && isBinary(struct.getType("bytes"))) {
                return Optional.of(struct.withNewFields(struct.getType("bytes")));
            }
        }
        return isBinary(type) || isListOfNumbers(type) ? Optional.of(type) : Optional.empty();
    }

    private static boolean isBinary(Type type) {
        return type.isPrimitive()
                && !type.isRepetition(Type.Repetition.REPEATED)
                && BINARIES.contains(type.asPrimitiveType().getPrimitiveTypeName());
    }

    private static boolean isListOfNumbers(Type type) {
        Type element = type;
        int lists = 0;
        while (true) {
            lists += element.isRepetition(Type.Repetition.REPEATED) ? 1 : 0;
            if (element.isPrimitive()) {
                return lists >= 1 && NUMBERS.contains(element.asPrimitiveType().getPrimitiveTypeName());
            }
            GroupType group = element.asGroupType();
            if (group.getFieldCount() != 1) {
                return false;
            }
            element = group.getType(0);
        }
    }

    private static PrimitiveTypeName primitive(ColumnDescriptor column) {
        return column.getPrimitiveType().getPrimitiveTypeName();
    }

    private static String oneLine(Type type) {
        return type.toString().replaceAll("\\s+", " ");
    }

    PixelType pixelType() {
        return form == Form.NUMBERS || form == Form.VECTOR ? PixelType.FLOAT : PixelType.UNSIGNED_BYTE;
    }

    PrimitiveTypeName number() {
        return primitive(image);
    }

    boolean isElementOptional() {
        return image.getPrimitiveType().isRepetition(Type.Repetition.OPTIONAL);
    }
}
