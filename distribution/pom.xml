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

  <artifactId>replicated-log-distribution</artifactId>
  <packaging>pom</packaging>

  <name>Replicated Log Distribution</name>
  <description>Assembles the product in the folder &quot;target&quot; of the project, and runs it in dev mode.</description>

  <properties>
    <maven.install.skip>true</maven.install.skip>
    <maven.deploy.skip>true</maven.deploy.skip>
    <!-- ./cluster sets "quick", because it needs neither the minified runtime nor the jar. The image needs no jar. -->
    <quick>false</quick>
    <jar.skip>${quick}</jar.skip>
    <server.config>${project.basedir}/../src/main/liberty/config</server.config>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.replicatedlog</groupId>
      <artifactId>replicated-log</artifactId>
      <version>${project.version}</version>
      <type>war</type>
    </dependency>
    <dependency>
      <groupId>io.replicatedlog</groupId>
      <artifactId>replicated-log-cli</artifactId>
      <version>${project.version}</version>
    </dependency>
  </dependencies>

  <build>
    <directory>../target</directory>
    <plugins>
      <!-- The plugin cannot expand server.env, so .mvn/jvm.config tells it which files server.xml includes. -->
      <plugin>
        <groupId>io.openliberty.tools</groupId>
        <artifactId>liberty-maven-plugin</artifactId>
        <configuration>
          <serverName>replicated-log</serverName>
          <configDirectory>${server.config}</configDirectory>
          <skipInstallFeature>true</skipInstallFeature>
          <stripVersion>true</stripVersion>
          <deployPackages>dependencies</deployPackages>
          <!-- Dev mode has a server of its own, so it leaves the packaged one alone. A save compiles only the saved file. -->
          <userDirectory>${project.build.directory}/dev</userDirectory>
          <recompileDependencies>false</recompileDependencies>
          <serverStartTimeout>600</serverStartTimeout>
          <verifyTimeout>600</verifyTimeout>
        </configuration>
        <executions>
          <!-- The runtime has every feature, but dev mode ignores skipInstallFeature at its first start. -->
          <execution>
            <id>no-features</id>
            <phase>none</phase>
            <goals>
              <goal>install-feature</goal>
            </goals>
            <configuration>
              <skip>true</skip>
            </configuration>
          </execution>
          <execution>
            <id>runtime</id>
            <phase>prepare-package</phase>
            <goals>
              <goal>install-server</goal>
            </goals>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-clean-plugin</artifactId>
        <executions>
          <execution>
            <id>outdated-files</id>
            <phase>prepare-package</phase>
            <goals>
              <goal>clean</goal>
            </goals>
            <configuration>
              <excludeDefaultDirectories>true</excludeDefaultDirectories>
              <filesets>
                <fileset>
                  <directory>${project.build.directory}</directory>
                  <includes>
                    <include>commands/**</include>
                    <include>minified/**</include>
                    <include>replicated-log.war</include>
                    <include>replicated-log.*.aot*</include>
                    <include>replicated-log-client*.jar</include>
                    <include>liberty/wlp/caches.zip</include>
                    <include>liberty/wlp/usr/servers/replicated-log/*.*</include>
                    <include>liberty/wlp/usr/servers/replicated-log/apps/**</include>
                  </includes>
                </fileset>
              </filesets>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-assembly-plugin</artifactId>
        <version>${maven-assembly-plugin.version}</version>
        <configuration>
          <appendAssemblyId>false</appendAssemblyId>
          <attach>false</attach>
        </configuration>
        <executions>
          <execution>
            <id>folders</id>
            <phase>prepare-package</phase>
            <goals>
              <goal>single</goal>
            </goals>
            <configuration>
              <descriptors>src/assembly/folders.xml</descriptors>
              <outputDirectory>${project.basedir}/..</outputDirectory>
              <finalName>target</finalName>
            </configuration>
          </execution>
          <execution>
            <id>jar</id>
            <phase>package</phase>
            <goals>
              <goal>single</goal>
            </goals>
            <configuration>
              <skipAssembly>${jar.skip}</skipAssembly>
              <descriptors>src/assembly/jar.xml</descriptors>
              <finalName>replicated-log</finalName>
              <!-- A second compression would slow each first startup. -->
              <recompressZippedFiles>false</recompressZippedFiles>
              <archive>
                <manifest>
                  <mainClass>io.replicatedlog.cli.Main</mainClass>
                </manifest>
              </archive>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-antrun-plugin</artifactId>
        <version>${maven-antrun-plugin.version}</version>
        <dependencies>
          <dependency>
            <groupId>org.cyclonedx</groupId>
            <artifactId>cyclonedx-core-java</artifactId>
            <version>${cyclonedx-core.version}</version>
          </dependency>
        </dependencies>
        <executions>
          <!-- The runtime's script cannot read server.env in a directory whose name has a space. -->
          <execution>
            <id>unpacked-server</id>
            <phase>prepare-package</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <target>
                <replace file="${project.build.directory}/liberty/wlp/bin/server" token="eval &quot;. $1&quot;" value=". &quot;$1&quot;"/>
                <!-- ./cluster compares this time with that of the sources, but the assembly sets a fixed one. -->
                <touch file="${project.build.directory}/liberty/wlp/usr/servers/replicated-log/apps/replicated-log.war"/>
              </target>
            </configuration>
          </execution>
          <!-- The runtime with only the features that some setting can select. -->
          <execution>
            <id>minify</id>
            <phase>prepare-package</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <skip>${quick}</skip>
              <target>
                <mkdir dir="${project.build.directory}/minified"/>
                <exec executable="${project.build.directory}/liberty/wlp/bin/server" failonerror="true">
                  <env key="JAVA_HOME" value="${java.home}"/>
                  <env key="JVM_ARGS" value="-XX:TieredStopAtLevel=1"/>
                  <env key="WLP_OUTPUT_DIR" value="${project.build.directory}/minified"/>
                  <env key="TLS" value="on"/>
                  <env key="TELEMETRY" value="on"/>
                  <arg line="package replicated-log --include=minify"/>
                  <arg value="--archive=${project.build.directory}/minified/wlp.tar"/>
                </exec>
                <untar src="${project.build.directory}/minified/wlp.tar" dest="${project.build.directory}/minified">
                  <patternset includes="wlp/**" excludes="wlp/caches.zip wlp/usr/servers/*/workarea/**"/>
                </untar>
                <copy todir="${project.build.directory}/minified/wlp">
                  <filelist dir="${project.build.directory}/liberty/wlp" files="LICENSE NOTICES"/>
                </copy>
                <chmod file="${project.build.directory}/minified/wlp/bin/server" perm="755"/>
                <delete file="${project.build.directory}/minified/wlp.tar"/>
              </target>
            </configuration>
          </execution>
          <execution>
            <id>third-party-notices</id>
            <phase>prepare-package</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <skip>${quick}</skip>
              <target>
                <echo file="${project.build.directory}/commands.classpath" encoding="UTF-8" message="${toString:maven.runtime.classpath}"/>
                <exec executable="${java.home}/bin/java" dir="${project.build.directory}"
                      resultproperty="notices.status" outputproperty="notices.output">
                  <arg line="-cp commands io.replicatedlog.cli.notices.ThirdPartyNotices THIRD-PARTY-NOTICES.txt"/>
                  <arg file="src/third-party/libraries.xml"/>
                  <arg line="liberty/wlp ${liberty.version} commands.classpath ../src/target/server.classpath"/>
                </exec>
                <!-- A quiet build shows the cause only if it is the message of the failure. -->
                <fail message="${notices.output}">
                  <condition>
                    <isfailure code="${notices.status}"/>
                  </condition>
                </fail>
              </target>
            </configuration>
          </execution>
          <execution>
            <id>startup-caches</id>
            <phase>package</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <skip>${jar.skip}</skip>
              <target>
                <exec executable="${java.home}/bin/java" dir="${project.build.directory}" failonerror="true">
                  <arg line="-XX:TieredStopAtLevel=1 -cp commands io.replicatedlog.cli.node.CacheBuild replicated-log.jar"/>
                </exec>
              </target>
            </configuration>
          </execution>
          <!-- Maven's list, with what it cannot see: the runtime's features, and the code inside libraries. -->
          <execution>
            <id>bill-of-materials</id>
            <phase>package</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <skip>${cyclonedx.skip}</skip>
              <target>
                <xslt in="../src/target/bom.xml" out="${project.build.directory}/bom.xml" force="true"
                      style="src/third-party/bill-of-materials.xsl">
                  <param name="version" expression="${liberty.version}"/>
                  <param name="commands" expression="${project.basedir}/../clients/cli/target/bom.xml"/>
                  <param name="config" expression="${server.config}/"/>
                </xslt>
                <exec executable="${java.home}/bin/java" dir="${project.build.directory}" failonerror="true">
                  <arg value="-cp"/>
                  <arg pathref="maven.plugin.classpath"/>
                  <arg file="src/third-party/BillAsJson.java"/>
                  <arg line="bom.xml replicated-log.cdx.json"/>
                </exec>
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <!-- Dev mode skips the shop and the system tests, but Maven still resolves their dependencies on the connector and the JUnit extension. -->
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
          <scope>test</scope>
          <type>pom</type>
          <exclusions>
            <exclusion>
              <groupId>*</groupId>
              <artifactId>*</artifactId>
            </exclusion>
          </exclusions>
        </dependency>
        <dependency>
          <groupId>io.replicatedlog</groupId>
          <artifactId>replicated-log-junit</artifactId>
          <version>${project.version}</version>
          <scope>test</scope>
          <type>pom</type>
          <exclusions>
            <exclusion>
              <groupId>*</groupId>
              <artifactId>*</artifactId>
            </exclusion>
          </exclusions>
        </dependency>
      </dependencies>
    </profile>
  </profiles>
</project>
