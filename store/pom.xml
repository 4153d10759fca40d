<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.replicatedlog</groupId>
    <artifactId>replicated-log-parent</artifactId>
    <version>0.8.0</version>
  </parent>

  <artifactId>replicated-log-store</artifactId>

  <name>Replicated Log Store</name>
  <description>Records, segments, the identity of a node, and backups, for the server and the commands.</description>

  <properties>
    <source.folder>src</source.folder>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.replicatedlog</groupId>
      <artifactId>replicated-log-common</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>jakarta.json</groupId>
      <artifactId>jakarta.json-api</artifactId>
      <scope>provided</scope>
    </dependency>
  </dependencies>

  <build>
    <finalName>replicated-log-store</finalName>
  </build>
</project>
