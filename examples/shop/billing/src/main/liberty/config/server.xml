<?xml version="1.0" encoding="UTF-8"?>
<server description="Billing">

  <featureManager>
    <platform>jakartaee-11.0</platform>
    <platform>microProfile-7.1</platform>
    <feature>restfulWS</feature>
    <feature>jdbc</feature>
    <!-- The connector needs these. -->
    <feature>cdi</feature>
    <feature>concurrent</feature>
    <feature>jsonb</feature>
    <feature>mpConfig</feature>
    <feature>mpReactiveMessaging</feature>
  </featureManager>

  <httpEndpoint id="defaultHttpEndpoint" host="127.0.0.1" httpPort="${HTTP_PORT}" httpsPort="-1" onError="FAIL"/>
  <logging consoleLogLevel="INFO"/>
  <webApplication location="billing.war" contextRoot="/"/>

  <!-- AUTO_SERVER: the first instance opens the file, and serves it to the other one. If it dies, the other one opens the file.
       WRITE_DELAY=0: a commit is in the file when it returns. By default a killed process loses its last half second. -->
  <dataSource id="DefaultDataSource" type="java.sql.Driver" validationTimeout="10s">
    <jdbcDriver>
      <library>
        <file name="${server.config.dir}/h2.jar"/>
      </library>
    </jdbcDriver>
    <properties url="jdbc:h2:${BILLING_DATABASE};AUTO_SERVER=TRUE;WRITE_DELAY=0;INIT=RUNSCRIPT FROM 'schema.sql'"/>
  </dataSource>
</server>
