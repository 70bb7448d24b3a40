<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.gleaner</groupId>
    <artifactId>gleaner</artifactId>
    <version>0.8.0</version>
  </parent>

  <artifactId>gleaner-coordinator-parent</artifactId>
  <packaging>pom</packaging>
  <name>Gleaner coordinator, its modules</name>

  <!-- Each may use those above it, and no other. -->
  <modules>
    <module>core</module>
    <module>client</module>
    <module>controllers</module>
    <module>launch</module>
    <module>run</module>
    <module>backends</module>
    <module>objects</module>
    <module>kubernetes</module>
    <module>control</module>
    <module>api</module>
    <module>cli</module>
    <module>spring</module>
  </modules>

  <dependencies>
    <dependency>
      <groupId>io.gleaner</groupId>
      <artifactId>gleaner-core</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>io.gleaner</groupId>
      <artifactId>gleaner-core</artifactId>
      <version>${project.version}</version>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.gleaner</groupId>
      <artifactId>gleaner-common</artifactId>
      <version>${project.version}</version>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>com.tngtech.archunit</groupId>
      <artifactId>archunit</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>
</project>
