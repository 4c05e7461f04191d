package org.quorumsgd.data.reading;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import org.apache.hadoop.fs.Path;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.config.Quirk;
import org.quorumsgd.data.text.ReaderOptions;
import org.quorumsgd.platform.io.HadoopFiles;

/** Recognises JSON files that are one object and not a list of rows. Of a FeatureCollection of GeoJSON, the features are the rows. */
final class JsonDocuments {
    private static final String COLLECTION = "FeatureCollection";

    private JsonDocuments() {}

    /** What the first value of a file is. */
    private enum Start {
        COLLECTION_IN_A_LINE,
        COLLECTION_IN_LINES,
        OBJECT_IN_LINES,
        OTHER
    }

    /**
     * Returns whether the files are GeoJSON.
     *
     * @throws InvalidInputException if another object spans lines, and no option says how to read it
     */
    static boolean areCollections(ReadRequest request, SourceFiles files) {
        ReaderOptions options = request.options();
        boolean isOneRow = request.quirks().contains(Quirk.GEOJSON_AS_ONE_ROW);
        boolean isStated = options.get("multiLine").isPresent()
                || options.get("lineSep").isPresent()
                || options.get("mode")
                        .filter(mode -> !mode.equalsIgnoreCase("FAILFAST"))
                        .isPresent();
        if (isOneRow && isStated) {
            return false;
        }
        List<Start> starts = files.inspect(request.session(), JsonDocuments::start);
        if (starts.contains(Start.COLLECTION_IN_LINES) || (!isOneRow && starts.contains(Start.COLLECTION_IN_A_LINE))) {
            return true;
        }
        if (starts.contains(Start.OBJECT_IN_LINES) && !isStated) {
            throw InvalidInputException.of("Invalid file " + files.names().get(starts.indexOf(Start.OBJECT_IN_LINES))
                    + ": a JSON object that spans lines (expected one object per line, one array of objects, or a "
                    + COLLECTION + " of GeoJSON; if each file is one row, add \"multiLine=true\" to data.options)");
        }
        return false;
    }

    private static Start start(HadoopFiles hadoop, Path file) {
        try (InputStream in = hadoop.decompressed(file);
                JsonParser parser = JsonShapes.JSON.createParser(in)) {
            if (parser.nextToken() != JsonToken.START_OBJECT) {
                return Start.OTHER;
            }
            int line = parser.getTokenLocation().getLineNr();
            boolean isCollection = false;
            for (String name = parser.nextFieldName(); name != null; name = parser.nextFieldName()) {
                parser.nextToken();
                isCollection |= name.equals("type") && COLLECTION.equals(parser.getText());
                if (isCollection && parser.getTokenLocation().getLineNr() > line) {
                    return Start.COLLECTION_IN_LINES;
                }
                parser.skipChildren();
            }
            if (parser.getTokenLocation().getLineNr() > line) {
                return isCollection ? Start.COLLECTION_IN_LINES : Start.OBJECT_IN_LINES;
            }
            return isCollection && parser.nextToken() == null ? Start.COLLECTION_IN_A_LINE : Start.OTHER;
        } catch (IOException e) { // Spark reports the file or the row, or skips it if an option says so
            return Start.OTHER;
        }
    }

    /** Returns the text of each feature in the content of a file. */
    static String[] features(String content, String file) {
        String expected = " (expected one " + COLLECTION + " of GeoJSON in each file of the table)";
        if (content.isBlank()) {
            return new String[0];
        }
        try {
            JsonNode features = JsonShapes.JSON
                    .reader()
                    .with(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
                    .readTree(content.replaceFirst("^\uFEFF", ""))
                    .path("features");
            if (!features.isArray()) {
                throw InvalidInputException.of("Invalid file " + file + ": no array of features" + expected);
            }
            List<String> texts = new ArrayList<>();
            for (JsonNode feature : features) {
                texts.add(JsonShapes.JSON.writeValueAsString(feature));
            }
            return texts.toArray(String[]::new);
        } catch (JsonProcessingException e) {
            String where =
                    e.getLocation() == null ? "" : " in line " + e.getLocation().getLineNr();
            throw InvalidInputException.of("Invalid file " + file + ": malformed or further JSON" + where + expected);
        }
    }
}
