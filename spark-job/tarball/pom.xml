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
  <artifactId>quorum-tarball</artifactId>
  <packaging>pom</packaging>
  <name>Quorum tarball</name>
  <description>Packs quorum.jar and quorum-bench.jar into spark-job/target/quorum-VERSION.tar.gz, and runs the tests of spark-job that need both</description>

  <properties>
    <spark-job.target>${project.basedir}/../target</spark-job.target>
    <quorum.jar>${spark-job.target}/quorum.jar</quorum.jar>
    <quorum.core.jar>${spark-job.target}/quorum-core-spark3.5_2.12.jar</quorum.core.jar>
  </properties>

  <dependencies>
    <dependency>
      <groupId>org.quorumsgd</groupId>
      <artifactId>quorum-spark-job</artifactId>
      <version>${project.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.quorumsgd</groupId>
      <artifactId>quorum-bench</artifactId>
      <version>${project.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.apache.spark</groupId>
      <artifactId>spark-sql_${scala.binary.version}</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.apache.spark</groupId>
      <artifactId>spark-mllib_${scala.binary.version}</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>com.tngtech.archunit</groupId>
      <artifactId>archunit-junit6</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <!-- Not in the phase package, because compressing takes a while. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-assembly-plugin</artifactId>
        <executions>
          <execution>
            <id>tarball</id>
            <phase>pre-integration-test</phase>
            <goals>
              <goal>single</goal>
            </goals>
            <configuration>
              <descriptors>
                <descriptor>tarball.xml</descriptor>
              </descriptors>
              <outputDirectory>${spark-job.target}</outputDirectory>
              <finalName>quorum-${project.version}</finalName>
              <appendAssemblyId>false</appendAssemblyId>
              <attach>false</attach>
              <tarLongFileMode>posix</tarLongFileMode>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-failsafe-plugin</artifactId>
        <executions>
          <execution>
            <goals>
              <goal>integration-test</goal>
              <goal>verify</goal>
            </goals>
            <configuration>
              <testClassesDirectory>${spark-job.target}/test-classes</testClassesDirectory>
              <workingDirectory>${project.basedir}/..</workingDirectory>
              <includes>
                <include>**/TarballIT.java</include>
                <include>**/BenchIT.java</include>
                <!-- Once more, with the benchmark suite on its class path. -->
                <include>**/ArchitectureTest.java</include>
              </includes>
              <systemPropertyVariables>
                <quorum.jar>${quorum.jar}</quorum.jar>
                <quorum.spark.home>${project.basedir}/../embedded-spark/target/spark-home</quorum.spark.home>
                <quorum.tarball>${spark-job.target}/quorum-${project.version}.tar.gz</quorum.tarball>
              </systemPropertyVariables>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
