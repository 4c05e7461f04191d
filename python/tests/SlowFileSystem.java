import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.URI;
import java.util.concurrent.locks.LockSupport;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.RawLocalFileSystem;
import org.apache.hadoop.fs.permission.FsPermission;

/** The scheme {@code slow}: agents write 0.8 MB a second into the checkpoint of round 3, and nothing into that of round 6. */
public final class SlowFileSystem extends RawLocalFileSystem {
    @Override
    public URI getUri() {
        return URI.create("slow:///");
    }

    @Override
    public String getScheme() {
        return "slow";
    }

    @Override
    protected OutputStream createOutputStreamWithMode(Path file, boolean append, FsPermission permission)
            throws IOException {
        OutputStream plain = super.createOutputStreamWithMode(file, append, permission);
        String name = file.toString();
        long nanosPerByte = !name.matches(".*begun-.*agent-.*") ? 0 : name.contains("begun-3/") ? 1250 : 1_000_000_000;
        return new FilterOutputStream(plain) {
            @Override
            public void write(byte[] bytes, int begin, int length) throws IOException {
                LockSupport.parkNanos(nanosPerByte * length);
                out.write(bytes, begin, length);
            }
        };
    }
}
