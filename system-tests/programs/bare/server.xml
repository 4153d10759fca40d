<?xml version="1.0" encoding="UTF-8"?>
<server description="The reference of StartupBenchmark: only the features that replication needs">
  <featureManager>
    <platform>jakartaee-11.0</platform>
    <platform>microProfile-7.1</platform>
    <feature>restfulWS</feature>
    <feature>cdi</feature>
    <feature>concurrent</feature>
    <feature>jsonb</feature>
    <feature>jsonp</feature>
    <feature>mpConfig</feature>
    <feature>mpFaultTolerance</feature>
    <feature>mpHealth</feature>
    <feature>mpRestClient</feature>
  </featureManager>
  <httpEndpoint id="defaultHttpEndpoint" host="127.0.0.1" httpPort="${HTTP_PORT}" httpsPort="-1"/>
  <!-- As in a node, for the run with all its features. -->
  <mpMetrics authentication="false"/>
  <ltpa keysPassword="unused"/>
  <webApplication location="bare.war" contextRoot="/"/>
</server>
