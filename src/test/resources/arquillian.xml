<?xml version="1.0" encoding="UTF-8"?>
<arquillian xmlns="http://jboss.org/schema/arquillian"
            xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
            xsi:schemaLocation="http://jboss.org/schema/arquillian http://jboss.org/schema/arquillian/arquillian_1_0.xsd">
  <container qualifier="liberty" default="true">
    <configuration>
      <property name="wlpHome">target/liberty/wlp</property>
      <property name="serverName">wiring</property>
      <property name="httpPort">18080</property>
      <!-- The lines of the server are in target/liberty/wlp/usr/servers/wiring/logs. -->
      <property name="outputToConsole">false</property>
      <!-- The server lives for seconds, so optimizing its code would only cost time. -->
      <property name="javaVmArguments">-XX:TieredStopAtLevel=1</property>
      <property name="testProtocol">rest</property>
      <property name="serverStartTimeout">120</property>
      <property name="appDeployTimeout">120</property>
    </configuration>
  </container>
</arquillian>
