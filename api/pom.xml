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
  <artifactId>quorum-api-check</artifactId>
  <packaging>pom</packaging>
  <name>Quorum API check</name>
  <description>The class path of CheckApi.java, which bin/check-api copies to target/dependency</description>

  <dependencies>
    <dependency>
      <groupId>com.github.siom79.japicmp</groupId>
      <artifactId>japicmp</artifactId>
      <version>0.27.0</version>
    </dependency>
  </dependencies>
</project>
