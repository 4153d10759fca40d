<?xml version="1.0" encoding="UTF-8"?>
<server description="Orders">

  <featureManager>
    <platform>jakartaee-11.0</platform>
    <platform>microProfile-7.1</platform>
    <feature>restfulWS</feature>
    <!-- The connector needs these. -->
    <feature>cdi</feature>
    <feature>concurrent</feature>
    <feature>jsonb</feature>
    <feature>mpConfig</feature>
    <feature>mpReactiveMessaging</feature>
  </featureManager>

  <httpEndpoint id="defaultHttpEndpoint" host="127.0.0.1" httpPort="${HTTP_PORT}" httpsPort="-1" onError="FAIL"/>
  <logging consoleLogLevel="INFO"/>
  <webApplication location="orders.war" contextRoot="/"/>
</server>
