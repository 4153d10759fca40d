<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <groupId>io.replicatedlog</groupId>
  <artifactId>replicated-log-parent</artifactId>
  <version>0.12.0</version>
  <packaging>pom</packaging>

  <name>Replicated Log Parent</name>
  <description>The modules of the Replicated Log, and the versions and checks that they share.</description>

  <modules>
    <module>test-fixtures</module>
    <module>common</module>
    <module>store</module>
    <module>store/fixtures</module>
    <module>core</module>
    <module>core/fixtures</module>
    <module>clients/java</module>
    <module>clients/postgres</module>
    <module>clients/cli</module>
    <module>clients/connector</module>
    <module>clients/junit</module>
    <module>clients/quarkus</module>
    <module>clients/spring</module>
    <module>examples/shop/orders</module>
    <module>examples/shop/billing</module>
    <module>src</module>
    <module>distribution</module>
    <!-- The last one, because its tests run the others. -->
    <module>system-tests</module>
  </modules>

  <properties>
    <!-- Each module sets this to its folder "src". With Maven's default, `mvn liberty:dev` takes the server's sources for those of this POM. -->
    <source.folder>none</source.folder>
    <maven.compiler.release>25</maven.compiler.release>
    <maven.javadoc.skip>true</maven.javadoc.skip>
    <!-- The bill of materials has eight hashes of each library, which take half a minute for RocksDB. -->
    <cyclonedx.skip>true</cyclonedx.skip>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <project.build.outputTimestamp>2026-01-01T00:00:00Z</project.build.outputTimestamp>

    <!-- The platform. The runtime is the one place to change when a release with security fixes can be had. -->
    <liberty.version>26.0.0.5</liberty.version>
    <!-- The server provides these APIs at run time, so their versions follow liberty.version. -->
    <jakartaee.version>11.0.0</jakartaee.version>
    <microprofile-metrics.version>5.1.2</microprofile-metrics.version>
    <microprofile.version>7.1</microprofile.version>
    <reactive-messaging.version>3.0.1</reactive-messaging.version>
    <reactive-streams-operators.version>3.0.1</reactive-streams-operators.version>

    <!-- Libraries -->
    <rocksdb.version>11.14.0</rocksdb.version>
    <nimbus-jose-jwt.version>10.11.2</nimbus-jose-jwt.version>
    <bouncycastle.version>1.87</bouncycastle.version>
    <commons-io.version>2.22.0</commons-io.version>
    <httpcore5.version>5.5.1</httpcore5.version>
    <postgresql.version>42.7.15</postgresql.version>
    <picocli.version>4.7.7</picocli.version>
    <jackson.version>2.23.1</jackson.version>
    <opentelemetry-proto.version>1.11.0-alpha</opentelemetry-proto.version>
    <!-- The starter serves Spring Boot 3 and 4, so it is compiled against the latest 3, with its Spring 6. -->
    <spring-boot-3.version>3.5.16</spring-boot-3.version>
    <spring-boot-4.version>4.2.1</spring-boot-4.version>
    <spring-6.version>6.2.19</spring-6.version>
    <micrometer-tracing.version>1.8.1</micrometer-tracing.version>
    <micrometer.version>1.18.1</micrometer.version>
    <h2.version>2.6.260</h2.version>
    <uplot.version>1.6.30</uplot.version>
    <!-- The server provides this API at run time, so its version follows liberty.version. -->
    <opentelemetry.version>1.48.0</opentelemetry.version>

    <!-- Tests. The profile "exhaustive" runs all of them, and "gate" those of .ci/run. -->
    <unit.groups>!exhaustive &amp; !slow</unit.groups>
    <!-- The time limit of each unit test that sets none of its own. It does not apply under a debugger. -->
    <unit.timeout>5m</unit.timeout>
    <!-- -Dtest finds its class in whichever module has it. .ci/run checks that each class it names has run. -->
    <surefire.failIfNoSpecifiedTests>false</surefire.failIfNoSpecifiedTests>
    <!-- Skips the unit tests of every module before the system tests. -->
    <unit.skip>${maven.test.skip}</unit.skip>
    <maven.test.skip>false</maven.test.skip>
    <integration.groups/>
    <!-- The gate runs these only in `mvn verify`. The last two share one server, which would otherwise start twice. -->
    <integration.tests>**/promises/FailoverIT.java, **/WiringIT.java, **/PeerConnectionIT.java</integration.tests>
    <!-- The share of their seeds that random tests and simulations run. -->
    <seeds.percent>5</seeds.percent>
    <!-- On few cores, the optimizing compiler costs a short run more than it gains. .mvn/jvm.config has the same for Maven.
         Each mutant has its own copy of the classes, which would fill the default cache of compiled code.
         Without "nodelay", the JDK's HTTP server takes 40 ms for each answer of a stub. -->
    <argLine>-XX:TieredStopAtLevel=1 -XX:ReservedCodeCacheSize=400m -XX:+UseParallelGC -Dsun.net.httpserver.nodelay=true</argLine>
    <!-- Benchmarks need the optimizing compiler. -->
    <integration.options/>
    <junit.version>6.1.3</junit.version>
    <assertj.version>3.27.7</assertj.version>
    <reactive-streams-tck.version>1.0.4</reactive-streams-tck.version>
    <testng-engine.version>1.1.1</testng-engine.version>
    <hikari.version>7.1.0</hikari.version>
    <selenium.version>4.55.0</selenium.version>
    <awaitility.version>4.4.1</awaitility.version>
    <archunit.version>1.5.1</archunit.version>
    <arquillian.version>1.10.2.Final</arquillian.version>
    <arquillian-liberty.version>2.1.3</arquillian-liberty.version>
    <microshed.version>0.9.2</microshed.version>
    <!-- 2.0.1.Final does not resolve, because its parent POM is missing. -->
    <shrinkwrap.version>1.2.6</shrinkwrap.version>
    <jimfs.version>1.3.2</jimfs.version>
    <parsson.version>1.1.9</parsson.version>
    <jackson-3.version>3.3.1</jackson-3.version>
    <yasson.version>3.0.7</yasson.version>
    <slf4j.version>2.0.20</slf4j.version>
    <snakeyaml.version>2.7</snakeyaml.version>
    <lincheck.version>3.7</lincheck.version>
    <kubernetes-client.version>8.0.0</kubernetes-client.version>

    <!-- Build -->
    <build-helper-maven-plugin.version>3.9.1</build-helper-maven-plugin.version>
    <cyclonedx-core.version>13.5.0</cyclonedx-core.version>
    <cyclonedx-maven-plugin.version>2.9.3</cyclonedx-maven-plugin.version>
    <!-- 3.12.4 does not resolve, because its parent POM is missing. -->
    <liberty-maven-plugin.version>3.12.0</liberty-maven-plugin.version>
    <maven-antrun-plugin.version>3.2.0</maven-antrun-plugin.version>
    <maven-assembly-plugin.version>3.8.0</maven-assembly-plugin.version>
    <maven-clean-plugin.version>3.5.0</maven-clean-plugin.version>
    <maven-compiler-plugin.version>3.16.0</maven-compiler-plugin.version>
    <maven-dependency-plugin.version>3.11.0</maven-dependency-plugin.version>
    <maven-deploy-plugin.version>3.2.0</maven-deploy-plugin.version>
    <maven-enforcer-plugin.version>3.8.0</maven-enforcer-plugin.version>
    <maven-install-plugin.version>3.2.0</maven-install-plugin.version>
    <maven-jar-plugin.version>3.5.1</maven-jar-plugin.version>
    <maven-javadoc-plugin.version>3.12.0</maven-javadoc-plugin.version>
    <!-- 3.29.0 does not resolve, because pmd-java 7.31.0 is missing. -->
    <maven-pmd-plugin.version>3.28.0</maven-pmd-plugin.version>
    <maven-resources-plugin.version>3.5.0</maven-resources-plugin.version>
    <maven-source-plugin.version>3.5.0</maven-source-plugin.version>
    <maven-surefire-plugin.version>3.7.0</maven-surefire-plugin.version>
    <maven-surefire-report-plugin.version>3.7.0</maven-surefire-report-plugin.version>
    <maven-war-plugin.version>3.5.1</maven-war-plugin.version>
    <pitest.version>1.30.2</pitest.version>
    <pitest-junit5-plugin.version>1.2.3</pitest-junit5-plugin.version>
    <spotless-maven-plugin.version>3.12.0</spotless-maven-plugin.version>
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
        <groupId>org.junit</groupId>
        <artifactId>junit-bom</artifactId>
        <version>${junit.version}</version>
        <type>pom</type>
        <scope>import</scope>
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
  </dependencyManagement>

  <dependencies>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.assertj</groupId>
      <artifactId>assertj-core</artifactId>
      <version>${assertj.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.awaitility</groupId>
      <artifactId>awaitility</artifactId>
      <version>${awaitility.version}</version>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <sourceDirectory>${source.folder}/main/java</sourceDirectory>
    <testSourceDirectory>${source.folder}/test/java</testSourceDirectory>
    <resources>
      <resource>
        <directory>${source.folder}/main/resources</directory>
      </resource>
    </resources>
    <testResources>
      <testResource>
        <directory>${source.folder}/test/resources</directory>
      </testResource>
    </testResources>

    <pluginManagement>
      <plugins>
        <plugin>
          <groupId>com.diffplug.spotless</groupId>
          <artifactId>spotless-maven-plugin</artifactId>
          <version>${spotless-maven-plugin.version}</version>
        </plugin>
        <plugin>
          <groupId>org.codehaus.mojo</groupId>
          <artifactId>build-helper-maven-plugin</artifactId>
          <version>${build-helper-maven-plugin.version}</version>
        </plugin>
        <!-- `mvn liberty:dev` visits every module, and looks for the runtime in each. -->
        <plugin>
          <groupId>io.openliberty.tools</groupId>
          <artifactId>liberty-maven-plugin</artifactId>
          <version>${liberty-maven-plugin.version}</version>
          <configuration>
            <runtimeArtifact>
              <groupId>io.openliberty</groupId>
              <artifactId>openliberty-runtime</artifactId>
              <version>${liberty.version}</version>
              <type>zip</type>
            </runtimeArtifact>
            <runtimeInstallDirectory>${maven.multiModuleProjectDirectory}/target/liberty</runtimeInstallDirectory>
            <skipTests>true</skipTests>
            <skipITs>true</skipITs>
          </configuration>
        </plugin>
        <plugin>
          <groupId>org.cyclonedx</groupId>
          <artifactId>cyclonedx-maven-plugin</artifactId>
          <version>${cyclonedx-maven-plugin.version}</version>
          <configuration>
            <!-- These are whole platforms, of which the runtime has only the features that the bill lists. -->
            <includeProvidedScope>false</includeProvidedScope>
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
          <artifactId>maven-clean-plugin</artifactId>
          <version>${maven-clean-plugin.version}</version>
        </plugin>
        <plugin>
          <artifactId>maven-deploy-plugin</artifactId>
          <version>${maven-deploy-plugin.version}</version>
        </plugin>
        <plugin>
          <artifactId>maven-failsafe-plugin</artifactId>
          <version>${maven-surefire-plugin.version}</version>
          <configuration>
            <workingDirectory>${maven.multiModuleProjectDirectory}</workingDirectory>
            <argLine>${integration.options} -Dsun.net.httpserver.nodelay=true -Djava.util.logging.config.file=src/test/resources/logging.properties</argLine>
            <!-- Failsafe reads skipITs only; without this, "mvn install -DskipTests" runs the integration tests. -->
            <skipTests>${skipTests}</skipTests>
            <groups>${integration.groups}</groups>
            <includes>
              <include>${integration.tests}</include>
            </includes>
            <systemPropertyVariables>
              <maven-dependency-plugin.version>${maven-dependency-plugin.version}</maven-dependency-plugin.version>
            </systemPropertyVariables>
          </configuration>
        </plugin>
        <!-- Dev mode runs it after the tests. -->
        <plugin>
          <artifactId>maven-surefire-report-plugin</artifactId>
          <version>${maven-surefire-report-plugin.version}</version>
        </plugin>
        <plugin>
          <artifactId>maven-install-plugin</artifactId>
          <version>${maven-install-plugin.version}</version>
        </plugin>
        <plugin>
          <artifactId>maven-jar-plugin</artifactId>
          <version>${maven-jar-plugin.version}</version>
          <configuration>
            <archive>
              <manifestEntries>
                <!-- Except for the client, these are the names that Java derives from the files, so existing "requires" keep working. -->
                <Automatic-Module-Name>${module.name}</Automatic-Module-Name>
              </manifestEntries>
            </archive>
          </configuration>
        </plugin>
        <plugin>
          <artifactId>maven-resources-plugin</artifactId>
          <version>${maven-resources-plugin.version}</version>
        </plugin>
        <plugin>
          <artifactId>maven-source-plugin</artifactId>
          <version>${maven-source-plugin.version}</version>
        </plugin>
        <plugin>
          <artifactId>maven-surefire-plugin</artifactId>
          <version>${maven-surefire-plugin.version}</version>
          <configuration>
            <includes>
              <include>**/*Test.java</include>
            </includes>
            <skip>${unit.skip}</skip>
            <groups>${unit.groups}</groups>
            <systemPropertyVariables>
              <seeds.percent>${seeds.percent}</seeds.percent>
              <junit.jupiter.execution.timeout.default>${unit.timeout}</junit.jupiter.execution.timeout.default>
              <junit.jupiter.execution.timeout.mode>disabled_on_debug</junit.jupiter.execution.timeout.mode>
              <!-- An interrupt alone would not end a test that spins. -->
              <junit.jupiter.execution.timeout.thread.mode.default>SEPARATE_THREAD</junit.jupiter.execution.timeout.thread.mode.default>
              <!-- With the default, each use of a key store takes a tenth of a second. -->
              <keystore.pkcs12.keyPbeIterationCount>1</keystore.pkcs12.keyPbeIterationCount>
              <keystore.pkcs12.certPbeIterationCount>1</keystore.pkcs12.certPbeIterationCount>
              <keystore.pkcs12.macIterationCount>1</keystore.pkcs12.macIterationCount>
            </systemPropertyVariables>
            <!-- Tests cause failures on purpose. What the code logs about them goes to target/surefire-reports. -->
            <redirectTestOutputToFile>true</redirectTestOutputToFile>
          </configuration>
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
                  <version>[25,)</version>
                  <message>Build with a JDK 25 or newer (JAVA_HOME decides which one Maven uses).</message>
                </requireJavaVersion>
                <requireMavenVersion>
                  <version>[3.10,)</version>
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
            <!-- Otherwise Java generates classes at the first use of each concatenation, also in the middle of a first fail-over. -->
            <arg>-XDstringConcat=inline</arg>
          </compilerArgs>
        </configuration>
      </plugin>

      <!-- `mvn spotless:apply` formats, and the profile "lint" checks. -->
      <plugin>
        <groupId>com.diffplug.spotless</groupId>
        <artifactId>spotless-maven-plugin</artifactId>
        <!-- Once for all modules: Spotless sees no file above a module's folder. -->
        <inherited>false</inherited>
        <configuration>
          <java>
            <includes>
              <include>src/main/java/**/*.java</include>
              <include>src/test/java/**/*.java</include>
              <include>*/src/main/java/**/*.java</include>
              <include>*/src/test/java/**/*.java</include>
              <include>system-tests/programs/*/src/test/java/**/*.java</include>
              <include>system-tests/programs/contract/**/*.java</include>
              <include>*/fixtures/src/main/java/**/*.java</include>
              <include>clients/*/src/**/*.java</include>
              <include>examples/*/*/src/**/*.java</include>
            </includes>
            <palantirJavaFormat>
              <version>${palantir-java-format.version}</version>
            </palantirJavaFormat>
            <removeUnusedImports/>
            <trimTrailingWhitespace/>
            <endWithNewline/>
          </java>
        </configuration>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <!-- Unless a benchmark may have been named. A later profile wins. -->
    <profile>
      <id>default-integration-tests</id>
      <activation>
        <property>
          <name>!it.test</name>
        </property>
      </activation>
      <properties>
        <integration.options>-XX:TieredStopAtLevel=1</integration.options>
      </properties>
    </profile>
    <!-- A slow test also runs when it is asked for by name. -->
    <profile>
      <id>named-tests</id>
      <activation>
        <property>
          <name>test</name>
        </property>
      </activation>
      <properties>
        <unit.groups>!exhaustive</unit.groups>
      </properties>
    </profile>
    <profile>
      <id>exhaustive</id>
      <properties>
        <unit.groups/>
        <unit.timeout>30m</unit.timeout>
        <cyclonedx.skip>false</cyclonedx.skip>
        <integration.tests>**/*IT.java</integration.tests>
        <seeds.percent>100</seeds.percent>
        <integration.options>-XX:TieredStopAtLevel=1</integration.options>
      </properties>
    </profile>
    <profile>
      <id>gate</id>
      <properties>
        <unit.groups>!exhaustive | gate</unit.groups>
        <integration.groups>gate | !(alone | outside-programs)</integration.groups>
        <integration.tests>**/*IT.java</integration.tests>
        <seeds.percent>100</seeds.percent>
        <integration.options>-XX:TieredStopAtLevel=1 -Dreleases.fixed=true -Dnodes.unverified=true -Ddev.test=RightsTest</integration.options>
      </properties>
    </profile>
    <!-- For scripts/release. The client and the connector set maven.javadoc.skip to false. -->
    <profile>
      <id>release</id>
      <properties>
        <cyclonedx.skip>false</cyclonedx.skip>
      </properties>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-javadoc-plugin</artifactId>
            <version>${maven-javadoc-plugin.version}</version>
            <configuration>
              <sourcepath>${project.basedir}/src/main/java</sourcepath>
              <subpackages>io.replicatedlog</subpackages>
              <excludePackageNames>io.replicatedlog.client.internal.*</excludePackageNames>
              <legacyMode>true</legacyMode>
              <doclint>all,-missing</doclint>
              <quiet>true</quiet>
            </configuration>
            <executions>
              <execution>
                <goals>
                  <goal>jar</goal>
                </goals>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>

    <!-- For ./lab mutations, which names the classes and the tests. -->
    <profile>
      <id>mutations</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.pitest</groupId>
            <artifactId>pitest-maven</artifactId>
            <version>${pitest.version}</version>
            <configuration>
              <parseSurefireConfig>false</parseSurefireConfig>
              <parseSurefireArgLine>false</parseSurefireArgLine>
              <failWhenNoMutations>false</failWhenNoMutations>
              <crossModule>true</crossModule>
              <!-- Some tests read the manual, and PIT cannot run them from the root folder. They then kill no mutant. -->
              <skipFailingTests>true</skipFailingTests>
              <threads>2</threads>
              <!-- PIT's default negates a condition, which any test of the allowed case notices. Only removing it shows an untested guard. -->
              <mutators>REMOVE_CONDITIONALS,CONDITIONALS_BOUNDARY,VOID_METHOD_CALLS,TRUE_RETURNS,FALSE_RETURNS,MATH</mutators>
              <!-- PIT starts a new JVM after each timeout. If that JVM's first test is too slow as well, every mutant counts as killed. -->
              <timeoutConstant>15000</timeoutConstant>
              <outputFormats>XML,HTML</outputFormats>
              <excludedGroups>exhaustive</excludedGroups>
              <jvmArgs>
                <arg>--add-opens=java.base/java.net=ALL-UNNAMED</arg>
                <arg>-Dseeds.percent=${seeds.percent}</arg>
                <arg>-Dkeystore.pkcs12.keyPbeIterationCount=1</arg>
                <arg>-Dkeystore.pkcs12.certPbeIterationCount=1</arg>
                <arg>-Dkeystore.pkcs12.macIterationCount=1</arg>
              </jvmArgs>
            </configuration>
            <dependencies>
              <dependency>
                <groupId>org.pitest</groupId>
                <artifactId>pitest-junit5-plugin</artifactId>
                <version>${pitest-junit5-plugin.version}</version>
              </dependency>
            </dependencies>
          </plugin>
        </plugins>
      </build>
    </profile>

    <profile>
      <id>lint</id>
      <build>
        <plugins>
          <plugin>
            <groupId>com.diffplug.spotless</groupId>
            <artifactId>spotless-maven-plugin</artifactId>
            <inherited>false</inherited>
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
            <artifactId>maven-pmd-plugin</artifactId>
            <version>${maven-pmd-plugin.version}</version>
            <configuration>
              <rulesets>
                <ruleset>${maven.multiModuleProjectDirectory}/.mvn/pmd.xml</ruleset>
              </rulesets>
              <includeTests>true</includeTests>
              <linkXRef>false</linkXRef>
              <printFailingErrors>true</printFailingErrors>
              <skipPmdError>false</skipPmdError>
            </configuration>
            <executions>
              <execution>
                <phase>process-test-classes</phase>
                <goals>
                  <goal>check</goal>
                </goals>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
