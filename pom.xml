<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <groupId>org.quorumsgd</groupId>
  <artifactId>quorum</artifactId>
  <version>0.7.0</version>
  <packaging>pom</packaging>
  <name>Quorum</name>
  <description>Quorum-coupled distributed stochastic gradient on Apache Spark</description>
  <licenses>
    <license>
      <name>Apache-2.0</name>
      <url>https://www.apache.org/licenses/LICENSE-2.0.txt</url>
    </license>
  </licenses>

  <modules>
    <module>common</module>
    <module>notebooks-export</module>
    <module>spark-job/embedded-spark</module>
    <module>spark-job</module>
    <module>spark-job/library</module>
    <module>benchmarks/suite</module>
    <module>spark-job/tarball</module>
  </modules>

  <properties>
    <!-- Spark 3.5 and 4 support Java 17, so clusters have it. -->
    <maven.compiler.release>17</maven.compiler.release>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <project.build.outputTimestamp>2026-01-01T00:00:00Z</project.build.outputTimestamp>

    <!-- Spark and what it ships; spark-job/spark-4 has the same list. -->
    <spark.version>3.5.9</spark.version>
    <!-- The newest of 3.5 that could be had of this module; the embedded Spark alone uses it. -->
    <spark.kubernetes.version>3.5.6</spark.kubernetes.version>
    <scala.binary.version>2.12</scala.binary.version>
    <scala.version>2.12.18</scala.version>
    <hadoop.version>3.3.4</hadoop.version>
    <jackson.version>2.15.2</jackson.version>
    <slf4j.version>2.0.7</slf4j.version>
    <commons-codec.version>1.16.1</commons-codec.version>
    <commons-io.version>2.16.1</commons-io.version>
    <commons-collections4.version>4.4</commons-collections4.version>
    <commons-compress.version>1.23.0</commons-compress.version>
    <commons-lang3.version>3.12.0</commons-lang3.version>
    <flatbuffers-java.version>1.12.0</flatbuffers-java.version>
    <zstd-jni.version>1.5.5-4</zstd-jni.version>
    <aircompressor.version>0.27</aircompressor.version>
    <zookeeper.version>3.6.3</zookeeper.version>
    <snappy-java.version>1.1.10.5</snappy-java.version>
    <netlib.version>3.0.3</netlib.version>

    <dl4j.version>1.0.0-M2.1</dl4j.version>
    <!-- The Spark modules of Deeplearning4j ended one milestone before its core. -->
    <dl4j.spark.version>1.0.0-M2</dl4j.spark.version>
    <!-- One JavaCPP for both backends. OpenBLAS stays where Deeplearning4j has it, or its results would be other bits; libtorch
         takes its matrix products from the same library. -->
    <javacpp.version>1.5.13</javacpp.version>
    <!-- Its native part has the same functions as that of 1.5.13, which asks for a C library that RHEL 8 does not have. -->
    <javacpp.native.version>1.5.11</javacpp.native.version>
    <openblas.version>0.3.19-1.5.7</openblas.version>
    <torch.version>2.10.0-1.5.13</torch.version>
    <native.platform>linux-x86_64</native.platform>

    <!-- 1.7 shuffles differently, so a resumed run would get another split, and train on its test rows. -->
    <commons-rng.version>1.6</commons-rng.version>
    <typesafe.config.version>1.4.10</typesafe.config.version>
    <icu4j.version>79.1</icu4j.version>
    <picocli.version>4.7.7</picocli.version>
    <progressbar.version>0.10.2</progressbar.version>
    <twelvemonkeys.version>3.15.0</twelvemonkeys.version>
    <xchart.version>4.0.3</xchart.version>
    <vectorgraphics2d.version>0.13</vectorgraphics2d.version>
    <jmh.version>1.37</jmh.version>
    <jspecify.version>1.0.1</jspecify.version>
    <junit.version>6.1.3</junit.version>
    <assertj.version>3.27.7</assertj.version>
    <archunit.version>1.5.1</archunit.version>
    <errorprone.version>2.54.0</errorprone.version>
    <nullaway.version>0.14.4</nullaway.version>
    <palantir.format.version>2.103.0</palantir.format.version>

    <!-- They fail nothing, and would bury what does. -->
    <lint.warnings>-XepDisableAllWarnings</lint.warnings>

    <jvm.opens>"@${maven.multiModuleProjectDirectory}/conf/jvm.options"</jvm.opens>
    <!-- Long simulations need the optimising compiler, for the JDK's vectors. -->
    <jvm.tests>-Xmx2g -XX:+UseSerialGC -XX:+UseTransparentHugePages</jvm.tests>
    <!-- Where most of what is loaded runs a few times only: the optimising compiler would cost more than it saves. -->
    <jvm.light-tests>-Xmx2g -Xms1g -XX:+UseSerialGC -XX:+UseTransparentHugePages -XX:TieredStopAtLevel=1 -XX:CompileThresholdScaling=0.25
      -XX:ReservedCodeCacheSize=240m -XX:MetaspaceSize=512m ${spark.small-buffers} ${spark.code-cache}</jvm.light-tests>
    <!-- Tests repeat the same queries in new contexts, and Spark keeps only 100 of its generated classes by default. -->
    <spark.code-cache>-Dspark.sql.codegen.cache.maxEntries=2000</spark.code-cache>
    <!-- Spark clears megabytes for every job and every sort. -->
    <spark.small-buffers>-Dspark.broadcast.blockSize=256k -Dspark.buffer.pageSize=1m</spark.small-buffers>
    <!-- JVMs of unit tests side by side: tests wait as often as they compute. -->
    <tests.forks>2</tests.forks>
    <!-- bin/test has a second Maven run the tests of the modules without Spark. -->
    <tests.beside>false</tests.beside>
    <!-- The Python wheel needs only the core jars: -Dcore-only skips the full jars and the embedded Sparks. -->
    <core-only>false</core-only>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>org.junit</groupId>
        <artifactId>junit-bom</artifactId>
        <version>${junit.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>org.quorumsgd</groupId>
        <artifactId>quorum-common</artifactId>
        <version>${project.version}</version>
      </dependency>

      <!-- What Spark ships, at the versions Spark ships: Maven's nearest-wins would give others, and the job meets
           Spark's on every cluster. Deeplearning4j's Scala 2.12.14 in particular cannot deserialize Java lambdas. -->
      <dependency>
        <groupId>com.fasterxml.jackson</groupId>
        <artifactId>jackson-bom</artifactId>
        <version>${jackson.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>org.slf4j</groupId>
        <artifactId>slf4j-api</artifactId>
        <version>${slf4j.version}</version>
      </dependency>
      <dependency>
        <groupId>org.scala-lang</groupId>
        <artifactId>scala-library</artifactId>
        <version>${scala.version}</version>
      </dependency>
      <dependency>
        <groupId>org.scala-lang</groupId>
        <artifactId>scala-reflect</artifactId>
        <version>${scala.version}</version>
      </dependency>
      <dependency>
        <groupId>commons-codec</groupId>
        <artifactId>commons-codec</artifactId>
        <version>${commons-codec.version}</version>
      </dependency>
      <dependency>
        <groupId>commons-io</groupId>
        <artifactId>commons-io</artifactId>
        <version>${commons-io.version}</version>
      </dependency>
      <dependency>
        <groupId>org.apache.commons</groupId>
        <artifactId>commons-collections4</artifactId>
        <version>${commons-collections4.version}</version>
      </dependency>
      <dependency>
        <groupId>org.apache.commons</groupId>
        <artifactId>commons-compress</artifactId>
        <version>${commons-compress.version}</version>
      </dependency>
      <dependency>
        <groupId>org.apache.commons</groupId>
        <artifactId>commons-lang3</artifactId>
        <version>${commons-lang3.version}</version>
      </dependency>
      <dependency>
        <groupId>org.apache.commons</groupId>
        <artifactId>commons-math3</artifactId>
        <version>3.6.1</version>
      </dependency>
      <dependency>
        <groupId>com.google.flatbuffers</groupId>
        <artifactId>flatbuffers-java</artifactId>
        <version>${flatbuffers-java.version}</version>
      </dependency>
      <dependency>
        <groupId>com.github.luben</groupId>
        <artifactId>zstd-jni</artifactId>
        <version>${zstd-jni.version}</version>
      </dependency>
      <dependency>
        <groupId>com.google.code.findbugs</groupId>
        <artifactId>jsr305</artifactId>
        <version>3.0.0</version>
      </dependency>
      <dependency>
        <groupId>io.airlift</groupId>
        <artifactId>aircompressor</artifactId>
        <version>${aircompressor.version}</version>
      </dependency>
      <dependency>
        <groupId>org.apache.zookeeper</groupId>
        <artifactId>zookeeper</artifactId>
        <version>${zookeeper.version}</version>
      </dependency>
      <dependency>
        <groupId>org.apache.yetus</groupId>
        <artifactId>audience-annotations</artifactId>
        <version>0.13.0</version>
      </dependency>
      <dependency>
        <groupId>org.xerial.snappy</groupId>
        <artifactId>snappy-java</artifactId>
        <version>${snappy-java.version}</version>
      </dependency>
      <dependency>
        <groupId>org.apache.spark</groupId>
        <artifactId>spark-core_${scala.binary.version}</artifactId>
        <version>${spark.version}</version>
      </dependency>
      <dependency>
        <groupId>org.apache.spark</groupId>
        <artifactId>spark-sql_${scala.binary.version}</artifactId>
        <version>${spark.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.ludovic.netlib</groupId>
        <artifactId>arpack</artifactId>
        <version>${netlib.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.ludovic.netlib</groupId>
        <artifactId>blas</artifactId>
        <version>${netlib.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.ludovic.netlib</groupId>
        <artifactId>lapack</artifactId>
        <version>${netlib.version}</version>
      </dependency>
      <dependency>
        <groupId>org.apache.spark</groupId>
        <artifactId>spark-mllib_${scala.binary.version}</artifactId>
        <version>${spark.version}</version>
      </dependency>
      <dependency>
        <groupId>org.apache.spark</groupId>
        <artifactId>spark-kubernetes_${scala.binary.version}</artifactId>
        <version>${spark.kubernetes.version}</version>
      </dependency>
      <dependency>
        <groupId>org.apache.spark</groupId>
        <artifactId>spark-yarn_${scala.binary.version}</artifactId>
        <version>${spark.version}</version>
      </dependency>

      <dependency>
        <groupId>org.apache.commons</groupId>
        <artifactId>commons-rng-client-api</artifactId>
        <version>${commons-rng.version}</version>
      </dependency>
      <dependency>
        <groupId>org.apache.commons</groupId>
        <artifactId>commons-rng-core</artifactId>
        <version>${commons-rng.version}</version>
      </dependency>
      <dependency>
        <groupId>org.apache.commons</groupId>
        <artifactId>commons-rng-sampling</artifactId>
        <version>${commons-rng.version}</version>
      </dependency>
      <dependency>
        <groupId>org.bytedeco</groupId>
        <artifactId>javacpp</artifactId>
        <version>${javacpp.version}</version>
      </dependency>
      <dependency>
        <groupId>org.bytedeco</groupId>
        <artifactId>javacpp</artifactId>
        <version>${javacpp.native.version}</version>
        <classifier>${native.platform}</classifier>
      </dependency>
      <dependency>
        <groupId>com.typesafe</groupId>
        <artifactId>config</artifactId>
        <version>${typesafe.config.version}</version>
      </dependency>
      <dependency>
        <groupId>org.jspecify</groupId>
        <artifactId>jspecify</artifactId>
        <version>${jspecify.version}</version>
      </dependency>
      <dependency>
        <groupId>org.assertj</groupId>
        <artifactId>assertj-core</artifactId>
        <version>${assertj.version}</version>
      </dependency>
      <dependency>
        <groupId>com.tngtech.archunit</groupId>
        <artifactId>archunit-junit6</artifactId>
        <version>${archunit.version}</version>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <dependency>
      <groupId>org.jspecify</groupId>
      <artifactId>jspecify</artifactId>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.assertj</groupId>
      <artifactId>assertj-core</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <profiles>
    <!-- The second Maven of bin/test, which goes on beside the build. -->
    <profile>
      <id>second-maven</id>
      <build>
        <directory>${project.basedir}/target/second</directory>
      </build>
    </profile>
    <!-- bin/lint. In a folder of its own, so that it can go on beside a build. -->
    <profile>
      <id>lint</id>
      <build>
        <directory>${project.basedir}/target/lint</directory>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-compiler-plugin</artifactId>
            <configuration>
              <compilerArgs combine.children="append">
                <arg>-XDcompilePolicy=simple</arg>
                <arg>-XDaddTypeAnnotationsToSymbol=true</arg>
                <arg>--should-stop=ifError=FLOW</arg>
                <arg>-Xplugin:ErrorProne ${lint.warnings} -XepExcludedPaths:.*/generated-sources/.* -Xep:NullAway:ERROR -XepOpt:NullAway:OnlyNullMarked=true</arg>
              </compilerArgs>
              <annotationProcessorPaths>
                <path>
                  <groupId>com.google.errorprone</groupId>
                  <artifactId>error_prone_core</artifactId>
                  <version>${errorprone.version}</version>
                </path>
                <path>
                  <groupId>com.uber.nullaway</groupId>
                  <artifactId>nullaway</artifactId>
                  <version>${nullaway.version}</version>
                </path>
              </annotationProcessorPaths>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <id>spark4</id>
      <modules>
        <module>spark-job/spark-4</module>
      </modules>
    </profile>
    <profile>
      <id>benchmarks</id>
      <modules>
        <module>benchmarks</module>
        <module>benchmarks/torch</module>
        <module>benchmarks/deeplearning4j</module>
      </modules>
    </profile>
  </profiles>

  <build>
    <pluginManagement>
      <plugins>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-clean-plugin</artifactId>
          <version>3.5.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-resources-plugin</artifactId>
          <version>3.5.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-jar-plugin</artifactId>
          <version>3.5.1</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-install-plugin</artifactId>
          <version>3.2.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-deploy-plugin</artifactId>
          <version>3.2.0</version>
        </plugin>
        <plugin>
          <groupId>io.github.git-commit-id</groupId>
          <artifactId>git-commit-id-maven-plugin</artifactId>
          <version>10.1.1</version>
          <configuration>
            <failOnNoGitDirectory>false</failOnNoGitDirectory>
            <offline>true</offline>
            <includeOnlyProperties>
              <includeOnlyProperty>git.commit.id.full</includeOnlyProperty>
            </includeOnlyProperties>
            <commitIdGenerationMode>full</commitIdGenerationMode>
          </configuration>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-site-plugin</artifactId>
          <version>3.22.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-dependency-plugin</artifactId>
          <version>3.11.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-assembly-plugin</artifactId>
          <version>3.8.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-shade-plugin</artifactId>
          <version>3.6.2</version>
        </plugin>
        <plugin>
          <groupId>org.codehaus.mojo</groupId>
          <artifactId>build-helper-maven-plugin</artifactId>
          <version>3.9.1</version>
        </plugin>
        <plugin>
          <groupId>org.codehaus.mojo</groupId>
          <artifactId>exec-maven-plugin</artifactId>
          <version>3.8.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-compiler-plugin</artifactId>
          <version>3.16.0</version>
          <configuration>
            <showWarnings>true</showWarnings>
            <compilerArgs>
              <arg>-parameters</arg>
              <arg>--add-modules=jdk.incubator.vector</arg>
            </compilerArgs>
          </configuration>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-surefire-plugin</artifactId>
          <version>3.7.0</version>
          <configuration>
            <argLine>${jvm.opens} --add-modules=jdk.incubator.vector ${jvm.tests}</argLine>
            <forkCount>${tests.forks}</forkCount>
            <properties>
              <!-- A test that hangs fails with all stacks rather than eat the time of all others. -->
              <configurationParameters>
                junit.jupiter.execution.timeout.default = 10 m
                junit.jupiter.execution.timeout.threaddump.enabled = true
              </configurationParameters>
            </properties>
            <environmentVariables>
              <!-- Deeplearning4j repeats its bits for a fixed number of threads only. -->
              <OMP_NUM_THREADS>1</OMP_NUM_THREADS>
              <!-- The archived runs of the releases have these kernels. With others, the loss of a resumed resnet drifts away from theirs. -->
              <OPENBLAS_CORETYPE>Haswell</OPENBLAS_CORETYPE>
              <SPARK_LOCAL_IP>127.0.0.1</SPARK_LOCAL_IP>
              <!-- Java reads names of files in the encoding of the locale, and a new account may have none. -->
              <LC_ALL>C.UTF-8</LC_ALL>
            </environmentVariables>
          </configuration>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-failsafe-plugin</artifactId>
          <version>3.7.0</version>
          <configuration>
            <argLine>${jvm.opens} --add-modules=jdk.incubator.vector ${jvm.light-tests}</argLine>
            <forkCount>2</forkCount>
            <!-- Short classes come last, or one JVM would wait for the other's long one. -->
            <runOrder>reversealphabetical</runOrder>
            <systemPropertyVariables>
              <java.util.logging.config.file>${maven.multiModuleProjectDirectory}/spark-job/src/test/resources/logging.properties</java.util.logging.config.file>
            </systemPropertyVariables>
            <properties>
              <!-- A test that hangs fails with all stacks rather than eat the time of all others. -->
              <configurationParameters>
                junit.jupiter.execution.timeout.default = 10 m
                junit.jupiter.execution.timeout.threaddump.enabled = true
              </configurationParameters>
            </properties>
            <environmentVariables>
              <!-- Deeplearning4j repeats its bits for a fixed number of threads only. -->
              <OMP_NUM_THREADS>1</OMP_NUM_THREADS>
              <SPARK_LOCAL_IP>127.0.0.1</SPARK_LOCAL_IP>
              <!-- Java reads names of files in the encoding of the locale, and a new account may have none. -->
              <LC_ALL>C.UTF-8</LC_ALL>
            </environmentVariables>
          </configuration>
        </plugin>
      </plugins>
    </pluginManagement>

    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-enforcer-plugin</artifactId>
        <version>3.8.0</version>
        <dependencies>
          <dependency>
            <groupId>org.codehaus.mojo</groupId>
            <artifactId>extra-enforcer-rules</artifactId>
            <version>1.12.1</version>
          </dependency>
        </dependencies>
        <executions>
          <execution>
            <id>build-environment</id>
            <goals>
              <goal>enforce</goal>
            </goals>
            <configuration>
              <rules>
                <requireJavaVersion>
                  <version>[17,)</version>
                </requireJavaVersion>
                <requireMavenVersion>
                  <version>[3.10,)</version>
                </requireMavenVersion>
                <requirePluginVersions/>
                <bannedDependencies>
                  <searchTransitive>false</searchTransitive>
                  <excludes>
                    <exclude>junit:junit</exclude>
                    <exclude>org.junit.vintage</exclude>
                    <exclude>org.projectlombok:lombok</exclude>
                  </excludes>
                  <message>JUnit Jupiter only, and no Lombok in our own code.</message>
                </bannedDependencies>
                <bannedDependencies>
                  <excludes>
                    <exclude>log4j:log4j</exclude>
                    <exclude>org.slf4j:slf4j-log4j12</exclude>
                    <exclude>org.slf4j:slf4j-reload4j</exclude>
                    <exclude>org.apache.hadoop:hadoop-client</exclude>
                    <exclude>org.apache.hadoop:hadoop-common</exclude>
                    <exclude>org.scala-lang:scala-library:[2.13,)</exclude>
                    <exclude>*:*_2.13</exclude>
                    <exclude>*:*_2.11</exclude>
                  </excludes>
                  <message>Spark 3.5 for Scala 2.12 brings Log4j 2 and the shaded Hadoop client; these clash with them.</message>
                </bannedDependencies>
                <dependencyConvergence>
                  <excludes>
                    <!-- Its classes and its native part, which are counted as one. -->
                    <exclude>org.bytedeco:javacpp</exclude>
                  </excludes>
                </dependencyConvergence>
              </rules>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>com.diffplug.spotless</groupId>
        <artifactId>spotless-maven-plugin</artifactId>
        <version>3.12.0</version>
        <configuration>
          <java>
            <includes>
              <include>src/main/java/**/*.java</include>
              <include>src/test/java/**/*.java</include>
              <include>spark-3.5/**/*.java</include>
              <include>examples/rules/src/**/*.java</include>
            </includes>
            <palantirJavaFormat>
              <version>${palantir.format.version}</version>
              <style>PALANTIR</style>
            </palantirJavaFormat>
            <removeUnusedImports/>
          </java>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
