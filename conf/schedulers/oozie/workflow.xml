<?xml version="1.0" encoding="UTF-8"?>
<!-- Runs one nightly batch. bin/, conf/ and the job jar are in the application's directory on HDFS; ${night} comes from the coordinator.
     retry-max applies only to error codes that the server lists: its oozie-site.xml needs 1,4 (failed, interrupted), or ALL, in
     oozie.service.LiteWorkflowStoreService.user.retry.error.code.ext. -->
<workflow-app xmlns="uri:oozie:workflow:1.0" name="quorum-nightly">
    <start to="batch"/>
    <action name="batch" retry-max="2" retry-interval="10">
        <spark xmlns="uri:oozie:spark-action:1.0">
            <resource-manager>${resourceManager}</resource-manager>
            <name-node>${nameNode}</name-node>
            <master>yarn</master>
            <mode>client</mode>
            <name>quorum-nightly</name>
            <class>org.quorumsgd.cli.Quorum</class>
            <jar>${nameNode}/apps/quorum/quorum.jar</jar>
            <spark-opts>--num-executors 4 --conf spark.yarn.maxAppAttempts=1</spark-opts>
            <arg>batch</arg>
            <arg>${nameNode}/apps/quorum/nightly.conf</arg>
            <arg>--date</arg>
            <arg>${night}</arg>
            <arg>--out</arg>
            <arg>${nameNode}/data/quorum/runs</arg>
        </spark>
        <ok to="end"/>
        <error to="failed"/>
    </action>
    <kill name="failed">
        <message>The batch of ${night} failed: ${wf:errorMessage(wf:lastErrorNode())}</message>
    </kill>
    <end name="end"/>
</workflow-app>
