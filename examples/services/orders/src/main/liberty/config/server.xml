<?xml version="1.0" encoding="UTF-8"?>
<server description="Orders">
  <featureManager>
    <platform>jakartaee-11.0</platform>
    <platform>microProfile-7.1</platform>
    <feature>restfulWS</feature>
    <feature>persistence</feature>
    <feature>cdi</feature>
    <feature>concurrent</feature>
    <feature>jsonb</feature>
    <feature>mpConfig</feature>
    <feature>mpHealth</feature>
    <feature>mpTelemetry</feature>
  </featureManager>

  <httpEndpoint id="defaultHttpEndpoint" host="127.0.0.1" httpPort="${PORT}" httpsPort="-1" onError="FAIL"/>
  <webApplication location="orders.war" contextRoot="/">
    <classloader apiTypeVisibility="+third-party"/> <!-- for the OpenTelemetry API -->
  </webApplication>

  <dataSource id="DefaultDataSource" validationTimeout="10s">
    <jdbcDriver>
      <library>
        <file name="${server.config.dir}/postgresql.jar"/>
      </library>
    </jdbcDriver>
    <properties.postgresql URL="${DATABASE_URL}" user="${PGUSER}" password="${PGPASSWORD}"/>
  </dataSource>
</server>
