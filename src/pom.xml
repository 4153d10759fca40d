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

  <artifactId>replicated-log</artifactId>
  <packaging>war</packaging>

  <name>Replicated Log</name>
  <description>A replicated log you can curl: one primary, any number of secondaries, one ordered list.</description>

  <properties>
    <source.folder>${project.basedir}</source.folder>
    <!-- The system tests are built later, and fail if -Dit.test names a test that they lack. -->
    <failsafe.failIfNoSpecifiedTests>false</failsafe.failIfNoSpecifiedTests>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>io.opentelemetry</groupId>
        <artifactId>opentelemetry-bom</artifactId>
        <version>${opentelemetry.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>org.jboss.arquillian</groupId>
        <artifactId>arquillian-bom</artifactId>
        <version>${arquillian.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <dependency>
      <groupId>io.replicatedlog</groupId>
      <artifactId>replicated-log-core</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>jakarta.platform</groupId>
      <artifactId>jakarta.jakartaee-api</artifactId>
      <version>${jakartaee.version}</version>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>org.eclipse.microprofile</groupId>
      <artifactId>microprofile</artifactId>
      <version>${microprofile.version}</version>
      <type>pom</type>
      <scope>provided</scope>
    </dependency>
    <!-- No longer part of MicroProfile's platform; a feature of the runtime still. -->
    <dependency>
      <groupId>org.eclipse.microprofile.metrics</groupId>
      <artifactId>microprofile-metrics-api</artifactId>
      <version>${microprofile-metrics.version}</version>
      <scope>provided</scope>
    </dependency>
    <!-- Part of the runtime only where telemetry is on; it wins then. Without it, this does nothing. -->
    <dependency>
      <groupId>io.opentelemetry</groupId>
      <artifactId>opentelemetry-api</artifactId>
    </dependency>
    <!-- The messages of OTLP, with protobuf. The runtime shows an application none of these packages. -->
    <dependency>
      <groupId>io.opentelemetry.proto</groupId>
      <artifactId>opentelemetry-proto</artifactId>
      <version>${opentelemetry-proto.version}</version>
    </dependency>
    <!-- Stores the index of streams. The WAR has it as an overlay. -->
    <dependency>
      <groupId>org.rocksdb</groupId>
      <artifactId>rocksdbjni</artifactId>
      <version>${rocksdb.version}</version>
    </dependency>
    <!-- Finds the values in JSON that is stored as it is. -->
    <dependency>
      <groupId>com.fasterxml.jackson.core</groupId>
      <artifactId>jackson-core</artifactId>
      <version>${jackson.version}</version>
    </dependency>
    <!-- Reads byte-order marks, in TextEncoding. -->
    <dependency>
      <groupId>commons-io</groupId>
      <artifactId>commons-io</artifactId>
      <version>${commons-io.version}</version>
    </dependency>
    <!-- Reads keys, and checks the signatures of tokens. -->
    <dependency>
      <groupId>com.nimbusds</groupId>
      <artifactId>nimbus-jose-jwt</artifactId>
      <version>${nimbus-jose-jwt.version}</version>
    </dependency>
    <!-- Draws the console's charts: served by this node, from META-INF/resources/webjars. -->
    <dependency>
      <groupId>org.webjars.npm</groupId>
      <artifactId>uplot</artifactId>
      <version>${uplot.version}</version>
    </dependency>

    <!-- Test libraries log with SLF4J, which warns if it has no provider. -->
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-nop</artifactId>
      <version>${slf4j.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.jetbrains.lincheck</groupId>
      <artifactId>lincheck</artifactId>
      <version>${lincheck.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.fabric8</groupId>
      <artifactId>kubernetes-client-api</artifactId>
      <version>${kubernetes-client.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.fabric8</groupId>
      <artifactId>openshift-model-monitoring</artifactId>
      <version>${kubernetes-client.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.eclipse.parsson</groupId>
      <artifactId>parsson</artifactId>
      <version>${parsson.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.jboss.arquillian.junit5</groupId>
      <artifactId>arquillian-junit5-container</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.openliberty.arquillian</groupId>
      <artifactId>arquillian-liberty-managed-jakarta</artifactId>
      <version>${arquillian-liberty.version}</version>
      <scope>test</scope>
      <exclusions>
        <exclusion>
          <groupId>io.openliberty.arquillian</groupId>
          <artifactId>arquillian-liberty-support-jakarta</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>org.microshed</groupId>
      <artifactId>microshed-testing-core-jakarta</artifactId>
    </dependency>
  </dependencies>

  <build>
    <finalName>replicated-log</finalName>
    <resources>
      <resource>
        <directory>${source.folder}/main/resources</directory>
        <excludes>
          <exclude>**/release.properties</exclude>
        </excludes>
      </resource>
      <resource>
        <directory>${source.folder}/main/resources</directory>
        <includes>
          <include>**/release.properties</include>
        </includes>
        <filtering>true</filtering>
      </resource>
    </resources>
    <plugins>
      <plugin>
        <artifactId>maven-war-plugin</artifactId>
        <version>${maven-war-plugin.version}</version>
        <configuration>
          <!-- Liberty's plugin understands only a relative path here. -->
          <warSourceDirectory>main/webapp</warSourceDirectory>
          <!-- A class that was deleted must not live on in the WAR. -->
          <outdatedCheckPath>/</outdatedCheckPath>
        </configuration>
        <executions>
          <!-- Only in this execution, because dev mode cannot restart an application with an overlay. It uses the whole jar. -->
          <execution>
            <id>default-war</id>
            <configuration>
              <!-- RocksDB's jar has 92 MB of native libraries. These are for x86-64 and Arm: Linux and macOS. -->
              <packagingExcludes>WEB-INF/lib/rocksdbjni-*.jar</packagingExcludes>
              <overlays>
                <overlay>
                  <groupId>org.rocksdb</groupId>
                  <artifactId>rocksdbjni</artifactId>
                  <type>jar</type>
                  <targetPath>WEB-INF/classes</targetPath>
                  <includes>
                    <include>org/**</include>
                    <include>librocksdbjni-linux64*</include>
                    <include>librocksdbjni-linux-aarch64*</include>
                    <include>librocksdbjni-osx-*</include>
                  </includes>
                </overlay>
              </overlays>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.cyclonedx</groupId>
        <artifactId>cyclonedx-maven-plugin</artifactId>
      </plugin>
      <!-- The distribution checks that each of these libraries has its notice. -->
      <plugin>
        <artifactId>maven-antrun-plugin</artifactId>
        <version>${maven-antrun-plugin.version}</version>
        <executions>
          <execution>
            <id>class-path</id>
            <phase>package</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <target>
                <echo file="${project.build.directory}/server.classpath" encoding="UTF-8" message="${toString:maven.runtime.classpath}"/>
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <!-- The client is also published as the classifier "client" of this artifact. -->
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>build-helper-maven-plugin</artifactId>
        <executions>
          <execution>
            <id>client</id>
            <phase>package</phase>
            <goals>
              <goal>attach-artifact</goal>
            </goals>
            <configuration>
              <artifacts>
                <artifact>
                  <file>${project.basedir}/../clients/java/target/replicated-log-client.jar</file>
                  <classifier>client</classifier>
                </artifact>
              </artifacts>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>io.openliberty.tools</groupId>
        <artifactId>liberty-maven-plugin</artifactId>
        <configuration>
          <!-- Enter runs the unit tests of this module. Upstream of the distribution, "hotTests" only compiles them at startup. -->
          <skipTests>false</skipTests>
          <hotTests>true</hotTests>
        </configuration>
        <executions>
          <!-- The server that Arquillian deploys to. -->
          <execution>
            <id>wiring-server</id>
            <phase>pre-integration-test</phase>
            <goals>
              <goal>create</goal>
            </goals>
            <configuration>
              <serverName>wiring</serverName>
              <configDirectory>test/liberty/wiring</configDirectory>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <workingDirectory>${project.basedir}/..</workingDirectory>
          <!-- Lincheck extends the boot class path, about which a JVM that shares classes prints a warning. -->
          <argLine>-Xshare:off --add-opens=java.base/java.net=ALL-UNNAMED @{argLine}</argLine>
          <forkCount>2</forkCount>
        </configuration>
        <executions>
          <!-- No build runs this execution, but Enter in dev mode prefers it to the default one. -->
          <execution>
            <id>fast-tests-of-dev-mode</id>
            <phase>none</phase>
            <goals>
              <goal>test</goal>
            </goals>
            <configuration>
              <excludes>
                <exclude>**/released/*, io/replicatedlog/*Test, **/*$*</exclude>
              </excludes>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-failsafe-plugin</artifactId>
        <executions>
          <execution>
            <id>integration-tests</id>
            <goals>
              <goal>integration-test</goal>
              <goal>verify</goal>
            </goals>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <!-- ./cluster runs no tests, and so builds the server in parallel with the clients. -->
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
          <artifactId>replicated-log-core-fixtures</artifactId>
          <version>${project.version}</version>
          <scope>test</scope>
        </dependency>
        <!-- Orders the build: the client is attached to this module. -->
        <dependency>
          <groupId>io.replicatedlog</groupId>
          <artifactId>replicated-log-client</artifactId>
          <version>${project.version}</version>
          <scope>test</scope>
        </dependency>
      </dependencies>
    </profile>
  </profiles>
</project>
