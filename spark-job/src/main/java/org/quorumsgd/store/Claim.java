package org.quorumsgd.store;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;

/**
 * The files of one contender for a {@link WriterLock}: {@code .NAME.UUID.lock}, {@code .alive} and {@code .scratch}. The mark is written only
 * once, so a holder whose mark was deleted can never bring it back.
 */
record Claim(FileSystem files, Path stem) {
    static Claim fresh(FileSystem files, Path out, String name) {
        return new Claim(files, new Path(out, "." + name + "." + UUID.randomUUID()));
    }

    /** Returns all of which any file is left. */
    static List<Claim> all(FileSystem files, Path out, String name) throws IOException {
        Pattern own = Pattern.compile("(\\." + Pattern.quote(name) + "\\.[0-9a-f-]{36})\\.(lock|alive|scratch)");
        return Stream.of(files.listStatus(out))
                .map(file -> own.matcher(file.getPath().getName()))
                .filter(Matcher::matches)
                .map(match -> new Claim(files, new Path(out, match.group(1))))
                .distinct()
                .toList();
    }

    Path mark() {
        return stem.suffix(".lock");
    }

    Path scratch() {
        return stem.suffix(".scratch");
    }

    private Path sign() {
        return stem.suffix(".alive");
    }

    void stake(Holder holder) throws IOException {
        write(mark(), holder.text());
    }

    void renew() throws IOException {
        write(sign(), "");
    }

    private void write(Path file, String text) throws IOException {
        try (OutputStream out = files.create(file, true)) {
            out.write(text.getBytes(UTF_8));
        }
    }

    Optional<Holder> holder() throws IOException {
        try (InputStream in = files.open(mark())) {
            return Holder.parse(new String(in.readNBytes(1000), UTF_8));
        } catch (FileNotFoundException e) {
            return Optional.empty();
        }
    }

    /** Returns the file system's time of the last sign of life, in milliseconds; nothing once the mark is gone. */
    OptionalLong lastSign() throws IOException {
        OptionalLong staked = time(mark());
        return staked.isEmpty() ? staked : OptionalLong.of(time(sign()).orElse(staked.getAsLong()));
    }

    private OptionalLong time(Path file) throws IOException {
        try {
            return OptionalLong.of(files.getFileStatus(file).getModificationTime());
        } catch (FileNotFoundException e) {
            return OptionalLong.empty();
        }
    }

    /** Ends the holder's right to write. */
    void revoke() throws IOException {
        if (!files.delete(mark(), false) && files.exists(mark())) {
            throw new IOException("cannot delete " + mark());
        }
    }

    /** Deletes the files, as far as that goes. */
    void clear() {
        Stream.of(scratch(), sign(), mark()).forEach(file -> Unneeded.delete(files, file));
    }
}
