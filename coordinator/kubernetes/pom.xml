<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.gleaner</groupId>
    <artifactId>gleaner-coordinator-parent</artifactId>
    <version>0.6.0</version>
  </parent>

  <artifactId>gleaner-kubernetes</artifactId>
  <name>Gleaner on Kubernetes</name>
  <description>The adapter of the coordinator's port to clusters. It is loaded only when a cluster is asked for.</description>

  <dependencies>
    <dependency>
      <groupId>io.gleaner</groupId>
      <artifactId>gleaner-controllers</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>io.gleaner</groupId>
      <artifactId>gleaner-run</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>io.gleaner</groupId>
      <artifactId>gleaner-run</artifactId>
      <version>${project.version}</version>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>com.fasterxml.jackson.core</groupId>
      <artifactId>jackson-core</artifactId>
    </dependency>
    <dependency>
      <groupId>com.fasterxml.jackson.core</groupId>
      <artifactId>jackson-databind</artifactId>
    </dependency>
    <dependency>
      <groupId>io.fabric8</groupId>
      <artifactId>kubernetes-client-api</artifactId>
    </dependency>
    <dependency>
      <groupId>io.fabric8</groupId>
      <artifactId>kubernetes-client</artifactId>
    </dependency>
    <dependency>
      <groupId>io.fabric8</groupId>
      <artifactId>kubernetes-httpclient-jdk</artifactId>
    </dependency>
    <dependency>
      <groupId>io.fabric8</groupId>
      <artifactId>kubernetes-model-core</artifactId>
    </dependency>
    <dependency>
      <groupId>io.fabric8</groupId>
      <artifactId>kubernetes-model-batch</artifactId>
    </dependency>
    <dependency>
      <groupId>io.fabric8</groupId>
      <artifactId>kubernetes-model-apps</artifactId>
    </dependency>
  </dependencies>
</project>
