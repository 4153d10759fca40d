<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.replicatedlog</groupId>
    <artifactId>replicated-log-parent</artifactId>
    <version>0.12.0</version>
  </parent>

  <artifactId>replicated-log-common</artifactId>

  <name>Replicated Log Common</name>
  <description>The syntax of stream names, ages, erasures, text encodings and PEM files, which the server and the PostgreSQL library share.</description>

  <properties>
    <source.folder>src</source.folder>
    <module.name>replicated.log.common</module.name>
  </properties>

  <dependencies>
    <!-- Only TextEncoding needs it, so it stays off the class path of those who use the PostgreSQL library. -->
    <dependency>
      <groupId>commons-io</groupId>
      <artifactId>commons-io</artifactId>
      <version>${commons-io.version}</version>
      <optional>true</optional>
    </dependency>
  </dependencies>

  <build>
    <finalName>replicated-log-common</finalName>
  </build>
</project>
