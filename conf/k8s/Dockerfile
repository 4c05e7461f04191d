# Spark's own image and an unpacked Quorum. In the unpacked directory: docker build -f conf/k8s/Dockerfile -t quorum:0.7.0 .
FROM apache/spark:3.5.9-scala2.12-java17-ubuntu
COPY bin /opt/quorum/bin
COPY conf /opt/quorum/conf
COPY lib /opt/quorum/lib
# Spark's image has no S3 client (282 MB). For --out s3a://..., download it first, and uncomment the COPY line:
#   mvn dependency:copy -DoutputDirectory=s3 -Dartifact=org.apache.hadoop:hadoop-aws:3.3.4
#   mvn dependency:copy -DoutputDirectory=s3 -Dartifact=com.amazonaws:aws-java-sdk-bundle:1.12.262
# COPY s3/ /opt/spark/jars/
# Driver and executors read the jar from their own image; one OpenMP thread per agent keeps results reproducible.
ENV QUORUM_JAR=local:///opt/quorum/lib/quorum.jar \
    LOG4J_CONFIGURATION_FILE=/opt/quorum/conf/log4j2.properties \
    OMP_NUM_THREADS=1
# Spark's user, as a number: Kubernetes checks that it is not root.
USER 185
