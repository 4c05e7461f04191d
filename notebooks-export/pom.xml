<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>org.quorumsgd</groupId>
    <artifactId>quorum</artifactId>
    <version>0.7.0</version>
  </parent>
  <artifactId>quorum-notebooks-export</artifactId>
  <name>Quorum notebooks export</name>
  <description>Tables, figures and notebooks from run directories; knows neither Spark nor Deeplearning4j</description>

  <properties>
    <maven.test.skip>${tests.beside}</maven.test.skip>
    <jvm.tests>${jvm.light-tests}</jvm.tests>
  </properties>

  <dependencies>
    <dependency>
      <groupId>org.quorumsgd</groupId>
      <artifactId>quorum-common</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>org.apache.commons</groupId>
      <artifactId>commons-math3</artifactId>
      <!-- On Spark's class path. -->
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>org.knowm.xchart</groupId>
      <artifactId>xchart</artifactId>
      <version>${xchart.version}</version>
    </dependency>
    <!-- XChart's own, used directly to put several panels on one page. -->
    <dependency>
      <groupId>de.erichseifert.vectorgraphics2d</groupId>
      <artifactId>VectorGraphics2D</artifactId>
      <version>${vectorgraphics2d.version}</version>
    </dependency>
  </dependencies>
</project>
