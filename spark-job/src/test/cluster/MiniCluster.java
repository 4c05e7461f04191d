import java.io.File;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.permission.FsPermission;
import org.apache.hadoop.hdfs.MiniDFSCluster;
import org.apache.hadoop.net.NetUtils;
import org.apache.hadoop.security.UserGroupInformation;
import org.apache.hadoop.shaded.org.apache.kerby.kerberos.kerb.server.SimpleKdcServer;
import org.apache.hadoop.yarn.conf.YarnConfiguration;
import org.apache.hadoop.yarn.server.MiniYARNCluster;

/**
 * HDFS, a ResourceManager and two NodeManagers on this machine, each of which says it has two GPUs. Runs from its source, on a class path of
 * its own. Argument: a directory, which is given a conf/ to be a HADOOP_CONF_DIR, core-site.xml last. With a second, a number of
 * seconds, all ask for Kerberos, and the tokens of HDFS last that long. Ends with its standard input.
 */
final class MiniCluster {
    private static final String GPU = "yarn.io/gpu";
    private static final String QUEUE = "yarn.scheduler.capacity.root.default.";

    public static void main(String[] arguments) throws Exception {
        // Its many threads would keep a cluster alive that has not come up.
        Thread.setDefaultUncaughtExceptionHandler((thread, e) -> {
            e.printStackTrace();
            Runtime.getRuntime().halt(1);
        });
        Path directory = Path.of(arguments[0]);
        Map<String, String> security = arguments.length > 1 ? kerberos(directory, Long.parseLong(arguments[1])) : Map.of();
        Configuration hadoop = new Configuration();
        security.forEach(hadoop::set);
        UserGroupInformation.setConfiguration(hadoop);
        hadoop.set("hdfs.minidfs.basedir", directory.resolve("hdfs").toString());
        hadoop.set("dfs.replication", "1");
        MiniDFSCluster hdfs = new MiniDFSCluster.Builder(hadoop).numDataNodes(1).build();
        hdfs.waitActive();
        hdfs.getFileSystem().setPermission(new org.apache.hadoop.fs.Path("/"), new FsPermission("1777"));
        String root = hdfs.getFileSystem().getUri().toString();

        MiniYARNCluster yarn = new MiniYARNCluster("yarn", 2, 1, 1);
        Configuration settings = settings(root);
        security.forEach(settings::set);
        // The address of the proxy to the applications' pages is that of the settings, so it cannot have port 0.
        settings.setBoolean(YarnConfiguration.YARN_MINICLUSTER_FIXED_PORTS, true);
        for (String service : new String[] {"", "admin.", "scheduler.", "resource-tracker.", "webapp."}) {
            settings.set(YarnConfiguration.RM_PREFIX + service + "address", "localhost:" + NetUtils.getFreeSocketPort());
        }
        yarn.init(settings);
        yarn.start();
        while (!yarn.waitForNodeManagersToConnect(100)) {
            Thread.sleep(50);
        }

        Path conf = Files.createDirectories(directory.resolve("conf"));
        try (OutputStream out = Files.newOutputStream(conf.resolve("yarn-site.xml"))) {
            new YarnConfiguration(yarn.getConfig()).writeXml(out);
        }
        write(conf.resolve("resource-types.xml"), Map.of(YarnConfiguration.RESOURCE_TYPES, GPU));
        Map<String, String> core = new TreeMap<>(security);
        core.put("fs.defaultFS", root);
        write(conf.resolve("hdfs-site.xml"), security);
        write(conf.resolve("core-site.xml"), core);
        while (System.in.read() >= 0) {
            Thread.onSpinWait();
        }
        Runtime.getRuntime().halt(0);
    }

    /**
     * Starts Apache Kerby's KDC, which is inside Hadoop's client, and leaves krb5.conf and the user's keytab and ticket in the directory.
     *
     * @return what servers and clients are to be told
     */
    private static Map<String, String> kerberos(Path directory, long tokenSeconds) throws Exception {
        SimpleKdcServer kdc = new SimpleKdcServer();
        kdc.setWorkDir(directory.toFile());
        kdc.setKdcHost("127.0.0.1");
        kdc.setAllowUdp(false);
        kdc.setKdcTcpPort(NetUtils.getFreeSocketPort());
        kdc.init();
        kdc.start();
        String service = "hadoop/localhost@EXAMPLE.COM";
        String http = "HTTP/localhost@EXAMPLE.COM";
        String user = "quorum@EXAMPLE.COM";
        File ofServices = directory.resolve("services.keytab").toFile();
        File ofUser = directory.resolve("quorum.keytab").toFile();
        kdc.createAndExportPrincipals(ofServices, service, http);
        kdc.createPrincipal(user);
        kdc.exportPrincipal(user, ofUser);
        kdc.getKrbClient().storeTicket(kdc.getKrbClient().requestTgt(user, ofUser), directory.resolve("ticket").toFile());

        Map<String, String> security = new TreeMap<>();
        security.put("hadoop.security.authentication", "kerberos");
        for (String node : List.of("dfs.namenode", "dfs.datanode")) {
            security.put(node + ".kerberos.principal", service);
            security.put(node + ".keytab.file", ofServices.getPath());
        }
        for (String manager : List.of("yarn.resourcemanager", "yarn.nodemanager")) {
            security.put(manager + ".principal", service);
            security.put(manager + ".keytab", ofServices.getPath());
        }
        security.put("dfs.web.authentication.kerberos.principal", http);
        security.put("dfs.web.authentication.kerberos.keytab", ofServices.getPath());
        security.put("dfs.block.access.token.enable", "true");
        security.put("dfs.data.transfer.protection", "authentication");
        security.put("ignore.secure.ports.for.testing", "true");
        security.put("dfs.namenode.delegation.token.max-lifetime", Long.toString(1000 * tokenSeconds));
        security.put("dfs.namenode.delegation.token.renew-interval", Long.toString(1000 * tokenSeconds));
        security.put("hadoop.kerberos.min.seconds.before.relogin", "1");
        // Who has a connection is not asked again who they are.
        security.put("ipc.client.connection.maxidletime", "200");
        return security;
    }

    private static Configuration settings(String fileSystem) {
        YarnConfiguration settings = new YarnConfiguration();
        settings.set("fs.defaultFS", fileSystem);
        settings.set(YarnConfiguration.RESOURCE_TYPES, GPU);
        settings.set("yarn.nodemanager.resource-type." + GPU, "2");
        settings.set(
                "yarn.scheduler.capacity.resource-calculator",
                "org.apache.hadoop.yarn.util.resource.DominantResourceCalculator");
        settings.set("yarn.scheduler.capacity.root.queues", "default");
        settings.set(QUEUE + "capacity", "100");
        settings.set(QUEUE + "maximum-capacity", "100");
        settings.set(QUEUE + "user-limit-factor", "1");
        settings.set(QUEUE + "state", "RUNNING");
        settings.set(QUEUE + "acl_submit_applications", "*");
        settings.set(QUEUE + "acl_administer_queue", "*");
        settings.set("yarn.scheduler.capacity.node-locality-delay", "-1");
        settings.set("yarn.scheduler.capacity.maximum-am-resource-percent", "1.0");
        settings.set("yarn.scheduler.minimum-allocation-mb", "128");
        settings.set("yarn.minicluster.yarn.nodemanager.resource.memory-mb", "8192");
        settings.set("yarn.nodemanager.disk-health-checker.max-disk-utilization-per-disk-percentage", "100.0");
        // A node asks for work ten times a second: the test waits less.
        settings.set("yarn.resourcemanager.nodemanagers.heartbeat-interval-ms", "100");
        return settings;
    }

    private static void write(Path file, Map<String, String> settings) throws Exception {
        Configuration one = new Configuration(false);
        settings.forEach(one::set);
        Path unfinished = file.resolveSibling("unfinished");
        try (OutputStream out = Files.newOutputStream(unfinished)) {
            one.writeXml(out);
        }
        Files.move(unfinished, file);
    }
}
