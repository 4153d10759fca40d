<?xml version="1.0" encoding="UTF-8"?>
<server description="Where the wiring test deploys the application: a primary whose one secondary is never there">

  <featureManager>
    <platform>jakartaee-11.0</platform>
    <platform>microProfile-7.1</platform>
    <feature>servlet</feature>
    <feature>restfulWS</feature>
    <feature>cdi</feature>
    <feature>concurrent</feature>
    <feature>jsonb</feature>
    <feature>jsonp</feature>
    <feature>mpConfig</feature>
    <feature>mpFaultTolerance</feature>
    <feature>mpHealth</feature>
    <feature>mpMetrics-5.1</feature>
    <feature>mpOpenAPI</feature>
    <feature>mpRestClient</feature>
    <!-- How the test reaches the server to deploy and to wait. -->
    <feature>localConnector-1.0</feature>
  </featureManager>

  <httpEndpoint id="defaultHttpEndpoint" host="localhost" httpPort="18080" httpsPort="-1"/>
  <ltpa keysPassword="unused"/>
  <cdi enableImplicitBeanArchives="false"/>
  <!-- Arquillian deletes the WAR before the application stops, and the stop loads classes. -->
  <applicationManager autoExpand="true"/>
  <applicationMonitor updateTrigger="mbean"/>

  <!-- MicroProfile Config reads these. -->
  <variable name="SECONDARY_URLS" value="http://127.0.0.1:1"/>
  <variable name="replicatedlog.storage" value="memory"/>
  <variable name="replicatedlog.recovery-answers" value="0"/>
  <variable name="HEALTHCHECK_PERIOD_MILLISECOND" value="4500"/>
</server>
