package org.quorumsgd.faults;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.quorumsgd.cli.ObjectStore;
import org.quorumsgd.cli.RunFiles;

/**
 * A run in an object store. That shows a table only when it is closed, so the driver tells how far it is.
 *
 * @param folder on this machine; the run's place in the bucket has its name
 */
record Bucket(ObjectStore store, Path folder) implements Storage {
    @Override
    public String out() {
        return ObjectStore.BUCKET + "/" + folder.getFileName();
    }

    @Override
    public RunFiles files() {
        return store.copyOf(out() + "/" + ID);
    }

    @Override
    public long roundsSoFar() {
        return ToldRounds.in(told());
    }

    @Override
    public Set<String> checkpoints() {
        String all = out() + "/" + ID + "/checkpoints/";
        return store.names(all + "round-*").stream()
                .filter(name -> !store.names(all + name + "/*.sha256").isEmpty())
                .collect(Collectors.toSet());
    }

    @Override
    public List<Path> jars() {
        return ObjectStore.client();
    }

    @Override
    public Map<String, String> settings() {
        Map<String, String> settings = new TreeMap<>(store.settings());
        settings.put("spark.extraListeners", HeldResults.class.getName() + "," + ToldRounds.class.getName());
        settings.put(ToldRounds.FILE, told().toString());
        return settings;
    }

    private Path told() {
        return folder.resolve("rounds");
    }
}
