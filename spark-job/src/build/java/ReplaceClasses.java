import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import org.apache.commons.compress.archivers.zip.ZipArchiveOutputStream;
import org.apache.commons.compress.archivers.zip.ZipFile;

/**
 * Makes the job's jar for another Spark: the same libraries and resources, compressed as they are, with other classes of ours.
 * Arguments: the job's jar, the folder of the classes that leave it, the jar of those that come, the new jar.
 */
final class ReplaceClasses {
    public static void main(String[] arguments) throws IOException {
        Path leaving = Path.of(arguments[1]);
        Path unfinished = Path.of(arguments[3] + ".unfinished");
        try (ZipArchiveOutputStream joined = new ZipArchiveOutputStream(unfinished);
                ZipFile job = ZipFile.builder().setFile(arguments[0]).get();
                ZipFile coming = ZipFile.builder().setFile(arguments[2]).get()) {
            job.copyRawEntries(
                    joined, entry -> !(entry.getName().endsWith(".class") && Files.exists(leaving.resolve(entry.getName()))));
            coming.copyRawEntries(joined, entry -> entry.getName().endsWith(".class"));
        }
        Files.move(unfinished, Path.of(arguments[3]), StandardCopyOption.ATOMIC_MOVE);
    }
}
