<?xml version="1.0" encoding="UTF-8"?>
<!-- The server. Its sources are in ../src and its results in ../target. This file is not beside them because a WAR cannot have modules. -->
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.replicatedlog</groupId>
    <artifactId>replicated-log-parent</artifactId>
    <version>0.8.0-SNAPSHOT</version>
  </parent>

  <artifactId>replicated-log</artifactId>
  <packaging>war</packaging>

  <name>Replicated Log</name>
  <description>A replicated log you can curl: one primary, any number of secondaries, one ordered list.</description>

  <properties>
    <source.folder>../src</source.folder>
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
    <!-- Its classes are copied into target/classes (see "resources"), so the WAR needs no jar of them. -->
    <dependency>
      <groupId>io.replicatedlog</groupId>
      <artifactId>replicated-log-store</artifactId>
      <version>${project.version}</version>
      <scope>provided</scope>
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

    <dependency>
      <groupId>io.replicatedlog</groupId>
      <artifactId>replicated-log-client</artifactId>
      <version>${project.version}</version>
      <scope>test</scope>
    </dependency>
    <!-- The jar and the tests of ./cluster need the commands, and ErasureModelTest runs them. -->
    <dependency>
      <groupId>io.replicatedlog</groupId>
      <artifactId>replicated-log-cli</artifactId>
      <version>${project.version}</version>
      <scope>test</scope>
      <exclusions>
        <exclusion>
          <groupId>org.bouncycastle</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <!-- Test libraries log with SLF4J, which warns if it has no provider. -->
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-nop</artifactId>
      <version>${slf4j.version}</version>
      <scope>test</scope>
    </dependency>
    <!-- MutantTest runs tests against changed classes. -->
    <dependency>
      <groupId>org.junit.platform</groupId>
      <artifactId>junit-platform-launcher</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.seleniumhq.selenium</groupId>
      <artifactId>selenium-java</artifactId>
      <version>${selenium.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>com.tngtech.archunit</groupId>
      <artifactId>archunit-junit5</artifactId>
      <version>${archunit.version}</version>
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
      <groupId>org.yaml</groupId>
      <artifactId>snakeyaml</artifactId>
      <version>${snakeyaml.version}</version>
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
      <version>${microshed.version}</version>
      <scope>test</scope>
      <exclusions>
        <!-- The platform's newer JSON has its own. -->
        <exclusion>
          <groupId>org.glassfish</groupId>
          <artifactId>jakarta.json</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>io.replicatedlog</groupId>
      <artifactId>replicated-log-junit</artifactId>
      <version>${project.version}</version>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <finalName>replicated-log</finalName>
    <directory>../target</directory>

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
      <!-- Users' scripts run BackupCommand with target/classes as the whole class path. As resources, the copies also follow each change in
           `mvn liberty:dev`. -->
      <resource>
        <directory>../store/target/classes</directory>
      </resource>
    </resources>
    <testResources>
      <testResource>
        <directory>${source.folder}/test/resources</directory>
      </testResource>
      <!-- SimulatedDisk and the samples. `mvn liberty:dev` cannot resolve a test jar that is not installed. -->
      <testResource>
        <directory>../store/target/test-classes</directory>
        <excludes>
          <exclude>**/*Test.class</exclude>
          <exclude>**/*Test$*.class</exclude>
        </excludes>
      </testResource>
    </testResources>

    <plugins>
      <plugin>
        <artifactId>maven-war-plugin</artifactId>
        <version>${maven-war-plugin.version}</version>
        <configuration>
          <!-- Liberty's plugin understands only a relative path here. -->
          <warSourceDirectory>${source.folder}/main/webapp</warSourceDirectory>
          <failOnMissingWebXml>false</failOnMissingWebXml>
          <!-- A class that was deleted must not live on in the WAR. -->
          <outdatedCheckPath>/</outdatedCheckPath>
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
      </plugin>

      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>build-helper-maven-plugin</artifactId>
        <executions>
          <!-- Benchmarks use the fixtures of the tests, so they are compiled and linted with them. Only -Dit.test runs one. -->
          <execution>
            <id>benchmarks</id>
            <goals>
              <goal>add-test-source</goal>
            </goals>
            <configuration>
              <sources>
                <source>${source.folder}/benchmarks/java</source>
              </sources>
            </configuration>
          </execution>
          <!-- The client's jar is also this artifact's classifier "client", for programs that depend on that. -->
          <execution>
            <id>client</id>
            <phase>package</phase>
            <goals>
              <goal>attach-artifact</goal>
            </goals>
            <configuration>
              <artifacts>
                <artifact>
                  <file>${project.build.directory}/replicated-log-client.jar</file>
                  <classifier>client</classifier>
                </artifact>
              </artifacts>
            </configuration>
          </execution>
        </executions>
      </plugin>

      <!-- Puts the runtime, the server's configuration and the WAR under target/liberty; `mvn liberty:dev` is the
           development loop. The plugin cannot expand server.env, so .mvn/jvm.config tells it which files server.xml includes. -->
      <plugin>
        <groupId>io.openliberty.tools</groupId>
        <artifactId>liberty-maven-plugin</artifactId>
        <configuration>
          <serverName>replicated-log</serverName>
          <configDirectory>${source.folder}/main/liberty/config</configDirectory>
          <skipInstallFeature>true</skipInstallFeature>
          <stripVersion>true</stripVersion>
          <looseApplication>false</looseApplication>
          <deployPackages>project</deployPackages>
          <!-- In the development loop an Enter would run all tests, for minutes, between the lines of the node. -->
          <skipTests>true</skipTests>
        </configuration>
        <executions>
          <execution>
            <id>server</id>
            <phase>package</phase>
            <goals>
              <goal>create</goal>
              <goal>deploy</goal>
            </goals>
          </execution>
        </executions>
      </plugin>

      <!-- The software bill of materials: what Maven knows, and the features of the runtime that the server's
           configuration names, which only Liberty knows. -->
      <plugin>
        <groupId>org.cyclonedx</groupId>
        <artifactId>cyclonedx-maven-plugin</artifactId>
      </plugin>
      <plugin>
        <artifactId>maven-antrun-plugin</artifactId>
        <version>${maven-antrun-plugin.version}</version>
        <executions>
          <!-- Copying resources leaves a deleted class of the store behind. And after a class has moved from here to the store, the compiler
               deletes the copy as its own outdated result. -->
          <execution>
            <id>classes-of-the-store</id>
            <phase>compile</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <target>
                <sync todir="${project.build.outputDirectory}">
                  <fileset dir="../store/target/classes"/>
                  <!-- Keeps resources, and the classes of each package that the server has sources for. -->
                  <preserveintarget>
                    <or>
                      <filename name="**/*.class" negate="true"/>
                      <present targetdir="${project.build.sourceDirectory}">
                        <regexpmapper from="^(.*)/[^/]*" to="\1" handledirsep="true"/>
                      </present>
                    </or>
                  </preserveintarget>
                </sync>
              </target>
            </configuration>
          </execution>
          <!-- The runtime's script cannot read server.env in a directory whose name has a space. -->
          <execution>
            <id>paths-with-spaces</id>
            <phase>package</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <target>
                <replace file="${project.build.directory}/liberty/wlp/bin/server" token="eval &quot;. $1&quot;" value=". &quot;$1&quot;"/>
              </target>
            </configuration>
          </execution>
          <execution>
            <id>features</id>
            <phase>package</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <skip>${cyclonedx.skip}</skip>
              <target>
                <xslt in="${project.build.directory}/bom.xml" out="${project.build.directory}/replicated-log.cdx.xml"
                      style="${source.folder}/main/sbom/features.xsl" force="true">
                  <param name="version" expression="${liberty.version}"/>
                  <param name="commands" expression="${project.basedir}/../clients/cli/target/bom.xml"/>
                  <param name="config" expression="${project.basedir}/${source.folder}/main/liberty/config/"/>
                </xslt>
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>

      <plugin>
        <artifactId>maven-resources-plugin</artifactId>
        <executions>
          <execution>
            <id>client</id>
            <phase>prepare-package</phase>
            <goals>
              <goal>copy-resources</goal>
            </goals>
            <configuration>
              <outputDirectory>${project.build.directory}</outputDirectory>
              <resources>
                <resource>
                  <directory>../clients/java/target</directory>
                  <includes>
                    <include>replicated-log-client*.jar</include>
                  </includes>
                </resource>
              </resources>
            </configuration>
          </execution>
          <!-- The server that the wiring test deploys to, from the same installation. -->
          <execution>
            <id>wiring-server</id>
            <phase>pre-integration-test</phase>
            <goals>
              <goal>copy-resources</goal>
            </goals>
            <configuration>
              <outputDirectory>${project.build.directory}/liberty/wlp/usr/servers/wiring</outputDirectory>
              <resources>
                <resource>
                  <directory>${source.folder}/test/liberty/wiring</directory>
                </resource>
              </resources>
            </configuration>
          </execution>
        </executions>
      </plugin>

      <plugin>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <workingDirectory>${project.parent.basedir}</workingDirectory>
          <!-- Lincheck extends the boot class path, about which a JVM that shares classes prints a warning. -->
          <argLine>-Xshare:off @{argLine}</argLine>
          <!-- The package of the longest, the simulation, comes early. -->
          <forkCount>2</forkCount>
          <runOrder>reversealphabetical</runOrder>
          <!-- Mutants name tests of the store. -->
          <additionalClasspathElements>${project.parent.basedir}/store/target/test-classes</additionalClasspathElements>
        </configuration>
      </plugin>
      <plugin>
        <artifactId>maven-failsafe-plugin</artifactId>
        <configuration>
          <workingDirectory>${project.parent.basedir}</workingDirectory>
          <argLine>${integration.options} -Dsun.net.httpserver.nodelay=true -Djava.util.logging.config.file=src/test/resources/logging.properties -Dfork=${surefire.forkNumber}</argLine>
          <forkCount>${integration.forks}</forkCount>
          <!-- Failsafe reads skipITs only; without this, "mvn install -DskipTests" runs the integration tests. -->
          <skipTests>${skipTests}</skipTests>
          <groups>${integration.groups}</groups>
          <includes>
            <include>${integration.tests}</include>
          </includes>
          <systemPropertyVariables>
            <junit.jupiter.testclass.order.default>io.replicatedlog.system.fixture.SharedNodesLast</junit.jupiter.testclass.order.default>
            <maven-dependency-plugin.version>${maven-dependency-plugin.version}</maven-dependency-plugin.version>
          </systemPropertyVariables>
        </configuration>
        <executions>
          <execution>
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
    <!-- -Dtest names a test of the client. Any other name that matches no test here fails the build. -->
    <profile>
      <id>test-of-the-client</id>
      <activation>
        <file>
          <exists>${basedir}/../clients/java/src/test/java/io/replicatedlog/client/${test}.java</exists>
        </file>
      </activation>
      <properties>
        <surefire.failIfNoSpecifiedTests>false</surefire.failIfNoSpecifiedTests>
      </properties>
    </profile>
    <!-- The whole product in one file, target/replicated-log.jar: the commands, and the server in the folder wlp. ./cluster builds without it. -->
    <profile>
      <id>runnable</id>
      <activation>
        <property>
          <name>!quick</name>
        </property>
      </activation>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-antrun-plugin</artifactId>
            <executions>
              <execution>
                <id>runnable</id>
                <phase>package</phase>
                <goals>
                  <goal>run</goal>
                </goals>
                <configuration>
                  <target>
                    <property name="work" location="${project.build.directory}/runnable"/>
                    <property name="jar" location="${project.build.directory}/${project.build.finalName}.jar"/>
                    <property name="commands" location="../clients/cli/target"/>
                    <property name="server" value="wlp/usr/servers/replicated-log"/>
                    <delete dir="${work}"/>
                    <delete file="${jar}"/>
                    <mkdir dir="${work}"/>
                    <!-- The runtime with only the features that some setting can select. -->
                    <exec executable="${project.build.directory}/liberty/wlp/bin/server" failonerror="true">
                      <env key="JAVA_HOME" value="${java.home}"/>
                      <env key="JVM_ARGS" value="-XX:TieredStopAtLevel=1"/>
                      <env key="WLP_OUTPUT_DIR" value="${work}"/>
                      <env key="TLS" value="on"/>
                      <env key="TELEMETRY" value="on"/>
                      <arg line="package replicated-log --include=minify"/>
                      <arg value="--archive=${work}/minified.tar"/>
                    </exec>
                    <untar src="${work}/minified.tar" dest="${work}/minified">
                      <patternset includes="wlp/**" excludes="wlp/usr/** wlp/caches.zip"/>
                    </untar>
                    <zip destfile="${work}/libraries.zip">
                      <zipgroupfileset dir="${commands}/lib"/>
                    </zip>
                    <!-- Several libraries have a file of each of these names. -->
                    <archives id="libraries">
                      <zips>
                        <fileset dir="${commands}/lib"/>
                      </zips>
                    </archives>
                    <concat destfile="${work}/legal/META-INF/LICENSE.md" binary="true">
                      <restrict>
                        <archives refid="libraries"/>
                        <name name="META-INF/LICENSE.md"/>
                      </restrict>
                    </concat>
                    <concat destfile="${work}/legal/META-INF/LICENSE" binary="true">
                      <restrict>
                        <archives refid="libraries"/>
                        <name name="META-INF/LICENSE"/>
                      </restrict>
                    </concat>
                    <concat destfile="${work}/legal/META-INF/NOTICE.md" binary="true">
                      <restrict>
                        <archives refid="libraries"/>
                        <name name="META-INF/NOTICE.md"/>
                      </restrict>
                    </concat>
                    <!-- These are compressed already. A second compression would slow each first start. -->
                    <zip destfile="${work}/archives.zip" compress="false">
                      <fileset dir="${work}/minified" includes="**/*.jar"/>
                      <zipfileset file="${project.build.directory}/${project.build.finalName}.war" prefix="${server}/apps"/>
                    </zip>
                    <jar destfile="${jar}" duplicate="preserve" keepcompression="true">
                      <manifest>
                        <attribute name="Main-Class" value="io.replicatedlog.cli.Main"/>
                      </manifest>
                      <fileset dir="${commands}/classes" includes="io/replicatedlog/cli/**"/>
                      <fileset dir="../clients/java/target/classes" includes="io/**"/>
                      <fileset dir="../clients/postgres/target/classes" includes="io/**"/>
                      <fileset dir="../store/target/classes" includes="io/**"/>
                      <fileset dir="${work}/legal"/>
                      <!-- A library's signature does not hold in another jar. -->
                      <zipfileset src="${work}/libraries.zip"
                                  excludes="**/module-info.class META-INF/*.md META-INF/MANIFEST.MF META-INF/versions/** META-INF/services/java.security.Provider META-INF/*.SF META-INF/*.RSA META-INF/*.DSA"/>
                      <fileset dir="${work}/minified" defaultexcludes="false" excludes="**/*.jar"/>
                      <zipfileset dir="${source.folder}/main/liberty/config" prefix="${server}"/>
                      <zipfileset dir="${source.folder}/main/runnable" prefix="${server}/configDropins/overrides"/>
                      <zipfileset src="${work}/archives.zip"/>
                    </jar>
                    <exec executable="${java.home}/bin/java" failonerror="true">
                      <arg line="-XX:TieredStopAtLevel=1 -cp"/>
                      <arg path="${commands}/classes:../store/target/classes"/>
                      <arg value="io.replicatedlog.cli.node.CacheBuild"/>
                      <arg value="${jar}"/>
                    </exec>
                    <delete dir="${work}"/>
                  </target>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <!-- ShopIT needs the connector. So does `mvn liberty:dev`, which resolves the shop's dependencies although it skips the shop.
         ./cluster builds without it. -->
    <profile>
      <id>connector</id>
      <activation>
        <property>
          <name>!quick</name>
        </property>
      </activation>
      <dependencies>
        <dependency>
          <groupId>io.replicatedlog</groupId>
          <artifactId>replicated-log-connector</artifactId>
          <version>${project.version}</version>
          <type>pom</type>
          <scope>test</scope>
          <exclusions>
            <exclusion>
              <groupId>*</groupId>
              <artifactId>*</artifactId>
            </exclusion>
          </exclusions>
        </dependency>
      </dependencies>
    </profile>
    <!-- What ./lab brokers measures this log beside. -->
    <profile>
      <id>peers</id>
      <properties>
        <jnats.version>2.21.1</jnats.version>
        <kafka.version>4.1.0</kafka.version>
      </properties>
      <dependencies>
        <dependency>
          <groupId>io.nats</groupId>
          <artifactId>jnats</artifactId>
          <version>${jnats.version}</version>
          <scope>test</scope>
        </dependency>
        <dependency>
          <groupId>org.apache.kafka</groupId>
          <artifactId>kafka_2.13</artifactId>
          <version>${kafka.version}</version>
          <scope>test</scope>
        </dependency>
      </dependencies>
      <build>
        <plugins>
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
                    <source>${source.folder}/peers/java</source>
                  </sources>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
