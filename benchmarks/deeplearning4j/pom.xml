<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>org.quorumsgd</groupId>
    <artifactId>quorum</artifactId>
    <version>0.7.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>quorum-peer-deeplearning4j</artifactId>
  <name>Quorum peer: Deeplearning4j's ParameterAveragingTrainingMaster</name>
  <description>What bin/quorum bench runs beside the job; target/deeplearning4j-peer.jar, and Deeplearning4j as it comes in target/as-it-comes</description>

  <dependencies>
    <dependency>
      <groupId>org.quorumsgd</groupId>
      <artifactId>quorum-bench</artifactId>
      <version>${project.version}</version>
    </dependency>
    <!-- Deeplearning4j and its Spark half as the job has them, and the acceleration. -->
    <dependency>
      <groupId>org.quorumsgd</groupId>
      <artifactId>quorum-spark-job</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>org.apache.spark</groupId>
      <artifactId>spark-sql_${scala.binary.version}</artifactId>
      <scope>provided</scope>
    </dependency>
    <!-- The native library that nd4j-native-platform brings when nobody asks for another. -->
    <dependency>
      <groupId>org.nd4j</groupId>
      <artifactId>nd4j-native</artifactId>
      <version>${dl4j.version}</version>
      <classifier>${native.platform}</classifier>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
  </dependencies>

  <build>
    <finalName>deeplearning4j-peer</finalName>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <systemPropertyVariables>
            <log4j.configurationFile>${project.basedir}/../../conf/log4j2.properties</log4j.configurationFile>
          </systemPropertyVariables>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>as-it-comes</id>
            <phase>package</phase>
            <goals>
              <goal>copy-dependencies</goal>
            </goals>
            <configuration>
              <includeScope>runtime</includeScope>
              <excludeArtifactIds>quorum-spark-job,quorum-notebooks-export</excludeArtifactIds>
              <excludeClassifiers>${native.platform}-onednn-avx512,${native.platform}-onednn-avx2</excludeClassifiers>
              <outputDirectory>${project.build.directory}/as-it-comes</outputDirectory>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
