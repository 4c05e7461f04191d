package org.quorumsgd.store;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;

/** Tells what Quorum has written into the directory of a run or a batch from what a user has put there. */
public final class OwnEntries {
    private static final Pattern NAME = Pattern.compile(
            String.join(
                    "|",
                    "(background|batch|checksums|evaluation|functions|gate|held-out|manifest|metrics|missing|mlflow|model"
                            + "|preparation|python|reading|seen|split|summary|theory)\\.json",
                    "(agents|batch|curves|density|landscape|layers|metrics|order|rounds|simulations|staleness)\\.(csv|parquet)",
                    "model\\.(onnx|pkl|pt|py|safetensors|zip)|quorum\\.(npy|safetensors)|vocabularies\\.safetensors|serving\\.onnx|quorumsgd\\.zip",
                    "quorum_(serving|torch_serving|usable)(_\\d+)?\\.py|MLmodel|(conda|python_env)\\.yaml",
                    "(refused|requirements|warnings)\\.txt|report\\.html|delivered|checkpoints|__pycache__|\\.events|\\..+\\.held"));

    private OwnEntries() {}

    /** Returns Quorum's files and folders in such a directory, and in the runs inside it. */
    public static List<Path> in(FileSystem files, Path directory) throws IOException {
        List<Path> own = new ArrayList<>();
        for (FileStatus entry : files.listStatus(directory)) {
            Path path = entry.getPath();
            if (Durable.isLocal(files) && java.nio.file.Files.isSymbolicLink(Durable.local(files, path))) {
                continue;
            }
            if (entry.isDirectory() && files.exists(new Path(path, RunDirectory.MANIFEST))) {
                own.addAll(in(files, path));
            } else if (NAME.matcher(path.getName()).matches() || AtomicFile.isUnfinished(path.getName())) {
                own.add(path);
            }
        }
        return own;
    }
}
