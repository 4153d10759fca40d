<!-- ExampleBuilds adds these to the POM of the example, for ChannelsTest. -->
<dependencies>
  <dependency>
    <groupId>io.replicatedlog</groupId>
    <artifactId>replicated-log-connector</artifactId>
    <version>${replicated-log.version}</version>
    <scope>test</scope>
  </dependency>
  <dependency>
    <groupId>io.quarkus</groupId>
    <artifactId>quarkus-messaging</artifactId>
    <scope>test</scope>
  </dependency>
</dependencies>
