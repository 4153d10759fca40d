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

  <artifactId>replicated-log-core</artifactId>

  <name>Replicated Log Core</name>
  <description>Replication, elections and recovery, with their simulation. It needs no server.</description>

  <properties>
    <source.folder>src</source.folder>
    <module.name>replicated.log.core</module.name>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.replicatedlog</groupId>
      <artifactId>replicated-log-store</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>jakarta.json</groupId>
      <artifactId>jakarta.json-api</artifactId>
      <scope>provided</scope>
    </dependency>
    <!-- An append carries its trace to the secondaries. The server's copy wins where telemetry is on; without it, this does nothing. -->
    <dependency>
      <groupId>io.opentelemetry</groupId>
      <artifactId>opentelemetry-api</artifactId>
      <version>${opentelemetry.version}</version>
    </dependency>
    <!-- Finds the values in JSON that is stored as it is. -->
    <dependency>
      <groupId>com.fasterxml.jackson.core</groupId>
      <artifactId>jackson-core</artifactId>
      <version>${jackson.version}</version>
    </dependency>
    <dependency>
      <groupId>org.jetbrains.lincheck</groupId>
      <artifactId>lincheck</artifactId>
      <version>${lincheck.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.eclipse.parsson</groupId>
      <artifactId>parsson</artifactId>
      <version>${parsson.version}</version>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <finalName>replicated-log-core</finalName>
    <plugins>
      <!-- The module in "fixtures" depends on this one, so the tests here use its sources. -->
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>build-helper-maven-plugin</artifactId>
        <executions>
          <execution>
            <goals>
              <goal>add-test-source</goal>
            </goals>
            <configuration>
              <sources>
                <source>fixtures/src/main/java</source>
              </sources>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <!-- Lincheck extends the boot class path, about which a JVM that shares classes prints a warning. -->
          <argLine>-Xshare:off @{argLine}</argLine>
          <forkCount>2</forkCount>
          <workingDirectory>${project.basedir}/..</workingDirectory>
          <!-- The package of the longest, the simulation, comes early. -->
          <runOrder>reversealphabetical</runOrder>
        </configuration>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <!-- ./cluster runs no tests, and so builds no fixtures. -->
    <profile>
      <id>test-modules</id>
      <activation>
        <property>
          <name>!quick</name>
        </property>
      </activation>
      <dependencies>
        <dependency>
          <groupId>io.replicatedlog</groupId>
          <artifactId>replicated-log-test-fixtures</artifactId>
          <version>${project.version}</version>
          <scope>test</scope>
        </dependency>
        <dependency>
          <groupId>io.replicatedlog</groupId>
          <artifactId>replicated-log-store-fixtures</artifactId>
          <version>${project.version}</version>
          <scope>test</scope>
        </dependency>
      </dependencies>
    </profile>
  </profiles>
</project>
