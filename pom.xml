<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <groupId>io.replicatedlog</groupId>
  <artifactId>replicated-log</artifactId>
  <version>0.1.0-SNAPSHOT</version>
  <packaging>war</packaging>

  <name>Replicated Log</name>
  <description>A replicated log you can curl: one primary, any number of secondaries, one ordered list.</description>

  <properties>
    <maven.compiler.release>17</maven.compiler.release>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <project.build.outputTimestamp>2026-01-01T00:00:00Z</project.build.outputTimestamp>

    <!-- The platform. The runtime is the one place to change when a release with security fixes can be had. -->
    <liberty.version>26.0.0.5</liberty.version>
    <jakartaee.version>11.0.0</jakartaee.version>
    <microprofile-metrics.version>5.1.1</microprofile-metrics.version>
    <microprofile.version>7.1</microprofile.version>
    <uplot.version>1.6.30</uplot.version>
    <!-- That of the runtime, which wins where telemetry is on. -->
    <opentelemetry.version>1.48.0</opentelemetry.version>

    <!-- Tests. The profile "exhaustive" runs all of them. -->
    <excluded.groups>exhaustive</excluded.groups>
    <integration.tests>%regex[.*/(wiring/WiringIT|promises/ClientIT|operation/PublishedClientIT)\.class]</integration.tests>
    <simulation.seeds>10</simulation.seeds>
    <junit.version>5.14.4</junit.version>
    <assertj.version>3.27.7</assertj.version>
    <reactive-streams-tck.version>1.0.4</reactive-streams-tck.version>
    <testng-engine.version>1.0.6</testng-engine.version>
    <opentelemetry-proto.version>1.11.0-alpha</opentelemetry-proto.version>
    <selenium.version>4.52.0</selenium.version>
    <awaitility.version>4.3.0</awaitility.version>
    <archunit.version>1.5.0</archunit.version>
    <arquillian.version>1.10.2.Final</arquillian.version>
    <arquillian-liberty.version>2.1.3</arquillian-liberty.version>
    <microshed.version>0.9.2</microshed.version>
    <parsson.version>1.1.7</parsson.version>
    <snakeyaml.version>2.5</snakeyaml.version>
    <lincheck.version>3.7</lincheck.version>
    <kubernetes-client.version>7.7.0</kubernetes-client.version>

    <!-- Build -->
    <build-helper-maven-plugin.version>3.6.1</build-helper-maven-plugin.version>
    <cyclonedx-maven-plugin.version>2.9.3</cyclonedx-maven-plugin.version>
    <liberty-maven-plugin.version>3.12.0</liberty-maven-plugin.version>
    <maven-antrun-plugin.version>3.2.0</maven-antrun-plugin.version>
    <maven-clean-plugin.version>3.5.0</maven-clean-plugin.version>
    <maven-compiler-plugin.version>3.16.0</maven-compiler-plugin.version>
    <maven-dependency-plugin.version>3.9.0</maven-dependency-plugin.version>
    <maven-deploy-plugin.version>3.1.4</maven-deploy-plugin.version>
    <maven-enforcer-plugin.version>3.7.0</maven-enforcer-plugin.version>
    <maven-install-plugin.version>3.1.4</maven-install-plugin.version>
    <maven-jar-plugin.version>3.5.1</maven-jar-plugin.version>
    <maven-resources-plugin.version>3.3.1</maven-resources-plugin.version>
    <maven-surefire-plugin.version>3.6.1</maven-surefire-plugin.version>
    <maven-war-plugin.version>3.5.1</maven-war-plugin.version>
    <moditect-maven-plugin.version>1.3.0.Final</moditect-maven-plugin.version>
    <spotless-maven-plugin.version>3.11.0</spotless-maven-plugin.version>
    <palantir-java-format.version>2.103.0</palantir-java-format.version>
  </properties>

  <dependencyManagement>
    <dependencies>
      <!-- Test libraries ask for older Jakarta APIs; the platform's own versions win. -->
      <dependency>
        <groupId>jakarta.platform</groupId>
        <artifactId>jakarta.jakartaee-bom</artifactId>
        <version>${jakartaee.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>io.opentelemetry</groupId>
        <artifactId>opentelemetry-bom</artifactId>
        <version>${opentelemetry.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>org.junit</groupId>
        <artifactId>junit-bom</artifactId>
        <version>${junit.version}</version>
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
    <!-- Draws the console's charts: served by this node, from META-INF/resources/webjars. -->
    <dependency>
      <groupId>org.webjars.npm</groupId>
      <artifactId>uplot</artifactId>
      <version>${uplot.version}</version>
    </dependency>

    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.seleniumhq.selenium</groupId>
      <artifactId>selenium-java</artifactId>
      <version>${selenium.version}</version>
      <scope>test</scope>
    </dependency>
    <!-- What a node sends to a collector of traces. -->
    <dependency>
      <groupId>io.opentelemetry.proto</groupId>
      <artifactId>opentelemetry-proto</artifactId>
      <version>${opentelemetry-proto.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.assertj</groupId>
      <artifactId>assertj-core</artifactId>
      <version>${assertj.version}</version>
      <scope>test</scope>
    </dependency>
    <!-- The tests of Reactive Streams, which TestNG runs. Beside it AssertJ's assumptions end a test with an error: take those of JUnit. -->
    <dependency>
      <groupId>org.reactivestreams</groupId>
      <artifactId>reactive-streams-tck-flow</artifactId>
      <version>${reactive-streams-tck.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.junit.support</groupId>
      <artifactId>testng-engine</artifactId>
      <version>${testng-engine.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.awaitility</groupId>
      <artifactId>awaitility</artifactId>
      <version>${awaitility.version}</version>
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
  </dependencies>

  <build>
    <finalName>replicated-log</finalName>

    <pluginManagement>
      <plugins>
        <plugin>
          <artifactId>maven-clean-plugin</artifactId>
          <version>${maven-clean-plugin.version}</version>
        </plugin>
        <plugin>
          <artifactId>maven-deploy-plugin</artifactId>
          <version>${maven-deploy-plugin.version}</version>
        </plugin>
        <plugin>
          <artifactId>maven-install-plugin</artifactId>
          <version>${maven-install-plugin.version}</version>
        </plugin>
        <plugin>
          <artifactId>maven-resources-plugin</artifactId>
          <version>${maven-resources-plugin.version}</version>
        </plugin>
      </plugins>
    </pluginManagement>

    <plugins>
      <plugin>
        <artifactId>maven-enforcer-plugin</artifactId>
        <version>${maven-enforcer-plugin.version}</version>
        <executions>
          <execution>
            <goals>
              <goal>enforce</goal>
            </goals>
            <configuration>
              <rules>
                <requireJavaVersion>
                  <version>[17,)</version>
                  <message>Build with a JDK 17 or newer (JAVA_HOME decides which one Maven uses).</message>
                </requireJavaVersion>
                <requireMavenVersion>
                  <version>[3.8.1,)</version>
                </requireMavenVersion>
                <requirePluginVersions>
                  <unCheckedPluginList>org.apache.maven.plugins:maven-site-plugin</unCheckedPluginList>
                </requirePluginVersions>
                <banDuplicatePomDependencyVersions/>
              </rules>
            </configuration>
          </execution>
        </executions>
      </plugin>

      <plugin>
        <artifactId>maven-compiler-plugin</artifactId>
        <version>${maven-compiler-plugin.version}</version>
        <configuration>
          <showWarnings>true</showWarnings>
          <compilerArgs>
            <!-- "processing": JUnit and CDI annotations have no processor here. "classfile": annotations that API jars
                 mention and do not ship. -->
            <arg>-Xlint:all,-processing,-classfile</arg>
            <arg>-Werror</arg>
          </compilerArgs>
        </configuration>
      </plugin>

      <!-- Checks only; `mvn spotless:apply` is what rewrites. -->
      <plugin>
        <groupId>com.diffplug.spotless</groupId>
        <artifactId>spotless-maven-plugin</artifactId>
        <version>${spotless-maven-plugin.version}</version>
        <configuration>
          <java>
            <palantirJavaFormat>
              <version>${palantir-java-format.version}</version>
            </palantirJavaFormat>
            <removeUnusedImports/>
            <trimTrailingWhitespace/>
            <endWithNewline/>
          </java>
        </configuration>
        <executions>
          <execution>
            <phase>validate</phase>
            <goals>
              <goal>check</goal>
            </goals>
          </execution>
        </executions>
      </plugin>

      <plugin>
        <artifactId>maven-war-plugin</artifactId>
        <version>${maven-war-plugin.version}</version>
        <configuration>
          <failOnMissingWebXml>false</failOnMissingWebXml>
          <!-- A class that was deleted must not live on in the WAR. -->
          <outdatedCheckPath>/</outdatedCheckPath>
          <packagingExcludes>WEB-INF/classes/io/replicatedlog/client/**</packagingExcludes>
        </configuration>
      </plugin>

      <!-- The client, for other applications (docs/java-client.md): the artifact replicated-log-client, with the POM and the module
           descriptor in src/main/client. The same jar is this artifact's classifier "client", for programs that use that. -->
      <plugin>
        <artifactId>maven-jar-plugin</artifactId>
        <version>${maven-jar-plugin.version}</version>
        <executions>
          <execution>
            <id>client</id>
            <phase>package</phase>
            <goals>
              <goal>jar</goal>
            </goals>
            <configuration>
              <classifier>client</classifier>
              <includes>
                <include>io/replicatedlog/client/**</include>
              </includes>
              <archive>
                <!-- Maven would add the server's POM. -->
                <addMavenDescriptor>false</addMavenDescriptor>
              </archive>
              <!-- The module descriptor can be added to a new jar only. -->
              <forceCreation>true</forceCreation>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.moditect</groupId>
        <artifactId>moditect-maven-plugin</artifactId>
        <version>${moditect-maven-plugin.version}</version>
        <executions>
          <execution>
            <id>client</id>
            <phase>package</phase>
            <goals>
              <goal>add-module-info</goal>
            </goals>
            <configuration>
              <outputDirectory>${project.build.directory}</outputDirectory>
              <overwriteExistingFiles>true</overwriteExistingFiles>
              <modules>
                <module>
                  <file>${project.build.directory}/${project.build.finalName}-client.jar</file>
                  <moduleInfoFile>${project.basedir}/src/main/client/module-info.java</moduleInfoFile>
                </module>
              </modules>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <!-- Lets "install" and "deploy" publish the client under its own name. -->
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>build-helper-maven-plugin</artifactId>
        <version>${build-helper-maven-plugin.version}</version>
        <executions>
          <execution>
            <id>client</id>
            <phase>package</phase>
            <goals>
              <goal>bsh-property</goal>
            </goals>
            <configuration>
              <source>
                import org.apache.maven.artifact.DefaultArtifact;
                import org.apache.maven.artifact.handler.DefaultArtifactHandler;

                String client = project.getArtifactId() + "-client";

                void attach(String type, String classifier, String file) {
                    DefaultArtifact artifact = new DefaultArtifact(project.getGroupId(), client, project.getVersion(),
                            null, type, classifier, new DefaultArtifactHandler(type));
                    artifact.setFile(new File(project.getBuild().getDirectory(), file));
                    project.addAttachedArtifact(artifact);
                }

                attach("pom", null, "client/pom.xml");
                attach("jar", null, client + ".jar");
                attach("jar", "sources", client + "-sources.jar");

                // Moditect leaves a file that only its owner may read.
                new File(project.getBuild().getDirectory(), client + ".jar").setReadable(true, false);
              </source>
            </configuration>
          </execution>
        </executions>
      </plugin>

      <!-- Puts the runtime, the server's configuration and the WAR under target/liberty; `mvn liberty:dev` is the
           development loop. -->
      <plugin>
        <groupId>io.openliberty.tools</groupId>
        <artifactId>liberty-maven-plugin</artifactId>
        <version>${liberty-maven-plugin.version}</version>
        <configuration>
          <serverName>replicated-log</serverName>
          <runtimeArtifact>
            <groupId>io.openliberty</groupId>
            <artifactId>openliberty-runtime</artifactId>
            <version>${liberty.version}</version>
            <type>zip</type>
          </runtimeArtifact>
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
        <version>${cyclonedx-maven-plugin.version}</version>
        <configuration>
          <outputFormat>xml</outputFormat>
          <schemaVersion>1.6</schemaVersion>
          <skipAttach>true</skipAttach>
        </configuration>
        <executions>
          <execution>
            <phase>prepare-package</phase>
            <goals>
              <goal>makeBom</goal>
            </goals>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-antrun-plugin</artifactId>
        <version>${maven-antrun-plugin.version}</version>
        <executions>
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
              <target>
                <xslt in="${project.build.directory}/bom.xml" out="${project.build.directory}/replicated-log.cdx.xml"
                      style="src/main/sbom/features.xsl" force="true">
                  <param name="version" expression="${liberty.version}"/>
                  <param name="config" expression="${project.basedir}/src/main/liberty/config/"/>
                </xslt>
              </target>
            </configuration>
          </execution>
          <execution>
            <id>client-sources</id>
            <phase>package</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <target>
                <jar destfile="${project.build.directory}/${project.build.finalName}-client-sources.jar"
                     modificationtime="${project.build.outputTimestamp}">
                  <fileset dir="src/main/java" includes="io/replicatedlog/client/**"/>
                  <fileset dir="src/main/client" includes="module-info.java"/>
                </jar>
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>

      <plugin>
        <artifactId>maven-resources-plugin</artifactId>
        <executions>
          <execution>
            <id>client-pom</id>
            <phase>package</phase>
            <goals>
              <goal>copy-resources</goal>
            </goals>
            <configuration>
              <outputDirectory>${project.build.directory}/client</outputDirectory>
              <resources>
                <resource>
                  <directory>src/main/client</directory>
                  <includes>
                    <include>pom.xml</include>
                  </includes>
                  <filtering>true</filtering>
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
                  <directory>src/test/liberty/wiring</directory>
                </resource>
              </resources>
            </configuration>
          </execution>
        </executions>
      </plugin>

      <plugin>
        <artifactId>maven-surefire-plugin</artifactId>
        <version>${maven-surefire-plugin.version}</version>
        <configuration>
          <includes>
            <include>**/*Test.java</include>
          </includes>
          <excludedGroups>${excluded.groups}</excludedGroups>
          <systemPropertyVariables>
            <simulation.seeds>${simulation.seeds}</simulation.seeds>
          </systemPropertyVariables>
          <!-- The package of the longest, the simulation, comes early. -->
          <forkCount>2</forkCount>
          <runOrder>reversealphabetical</runOrder>
        </configuration>
      </plugin>
      <plugin>
        <artifactId>maven-failsafe-plugin</artifactId>
        <version>${maven-surefire-plugin.version}</version>
        <configuration>
          <!-- Failsafe reads skipITs only; without this, "mvn install -DskipTests" runs the integration tests. -->
          <skipTests>${skipTests}</skipTests>
          <includes>
            <include>${integration.tests}</include>
          </includes>
          <systemPropertyVariables>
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
    <profile>
      <id>exhaustive</id>
      <properties>
        <excluded.groups/>
        <integration.tests>**/*IT.java</integration.tests>
        <simulation.seeds>30</simulation.seeds>
      </properties>
    </profile>
    <!-- -Dtest=none skips the unit tests. A misspelled name of a test still fails the build. -->
    <profile>
      <id>no-unit-tests</id>
      <activation>
        <property>
          <name>test</name>
          <value>none</value>
        </property>
      </activation>
      <properties>
        <surefire.failIfNoSpecifiedTests>false</surefire.failIfNoSpecifiedTests>
      </properties>
    </profile>
    <!-- One file that runs: java -jar target/replicated-log.jar. ./cluster builds without it. -->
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
            <groupId>io.openliberty.tools</groupId>
            <artifactId>liberty-maven-plugin</artifactId>
            <executions>
              <execution>
                <id>runnable</id>
                <phase>package</phase>
                <goals>
                  <goal>package</goal>
                </goals>
                <configuration>
                  <packageType>jar</packageType>
                  <include>minify,runnable</include>
                  <packageDirectory>${project.build.directory}</packageDirectory>
                  <packageName>${project.build.finalName}</packageName>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <artifactId>maven-antrun-plugin</artifactId>
            <executions>
              <execution>
                <id>runnable-settings</id>
                <phase>package</phase>
                <goals>
                  <goal>run</goal>
                </goals>
                <configuration>
                  <target>
                    <jar update="true" destfile="${project.build.directory}/${project.build.finalName}.jar">
                      <zipfileset dir="src/main/runnable" prefix="wlp/usr/servers/replicated-log/configDropins/overrides"/>
                    </jar>
                  </target>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <!-- What ./lab peers measures this log beside. -->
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
            <version>${build-helper-maven-plugin.version}</version>
            <executions>
              <execution>
                <goals>
                  <goal>add-test-source</goal>
                </goals>
                <configuration>
                  <sources>
                    <source>src/peers/java</source>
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
