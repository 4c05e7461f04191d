package org.quorumsgd.platform.io;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.security.DigestInputStream;
import java.util.HexFormat;
import org.apache.commons.codec.digest.DigestUtils;
import org.jspecify.annotations.Nullable;

/** A file whose fingerprint comes with the one pass that reads it. */
public final class DigestedFile implements DataFile {
    private static final long serialVersionUID = 1L;

    private final DataFile file;
    private transient @Nullable DigestInputStream in;
    private transient long bytes;

    public DigestedFile(DataFile file) {
        this.file = file;
    }

    @Override
    public String name() {
        return file.name();
    }

    /** To be called once. */
    @Override
    public InputStream open() throws IOException {
        DigestInputStream digesting = new DigestInputStream(file.open(), DigestUtils.getSha256Digest()) {
            @Override
            public int read(byte[] buffer, int offset, int length) throws IOException {
                int count = super.read(buffer, offset, length);
                bytes += Math.max(0, count);
                return count;
            }

            @Override
            public int read() throws IOException {
                int value = super.read();
                bytes += value < 0 ? 0 : 1;
                return value;
            }
        };
        in = digesting;
        return digesting;
    }

    /** Reads on to the file's end, if somebody has not come there. */
    public DataFingerprint fingerprint() {
        DigestInputStream digested = in;
        if (digested == null) {
            throw new IllegalStateException("not open");
        }
        try {
            digested.transferTo(OutputStream.nullOutputStream());
        } catch (IOException e) {
            throw DataProblems.unreadable(name(), e);
        }
        return new DataFingerprint(
                name(),
                bytes,
                HexFormat.of().formatHex(digested.getMessageDigest().digest()));
    }
}
