<?xml version="1.0" encoding="UTF-8"?>
<server description="One node of the replicated log; the environment decides its role">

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
    <!-- mpMetrics loads it anyway. Named here, it lets nodes with and without TLS start from the same caches. -->
    <feature>transportSecurity-1.0</feature>
  </featureManager>

  <!-- An environment variable of the same name wins over each default. launch.sh and tls-on.xml change the first two. -->
  <variable name="HTTP_HOST" defaultValue="127.0.0.1"/>
  <variable name="HTTP_PORT" defaultValue="8080"/>
  <variable name="replicatedlog.data-directory" defaultValue="${server.output.dir}data"/>

  <variable name="LOG_FORMAT" defaultValue="SIMPLE"/>
  <variable name="LOG_LEVEL" defaultValue="INFO"/>
  <variable name="LOG_TRACE" defaultValue="*=audit:io.replicatedlog.*=info"/>

  <!-- launch.sh lists the hidden messages. -->
  <logging isoDateFormat="true" consoleFormat="${LOG_FORMAT}" consoleLogLevel="${LOG_LEVEL}" traceSpecification="${LOG_TRACE}"/>

  <!-- Every answer can be another one the next time, and some depend on what is accepted: no cache may keep them, unless an
       answer says so itself. What is removed: a header that the platform puts on error pages, its cookies, and the
       trace of an answer, which whoever wants to know begins. -->
  <variable name="ACCESS_LOG" defaultValue="false"/>
  <httpAccessLogging id="accessLog" enabled="${ACCESS_LOG}" filePath="${server.output.dir}/logs/access.log"
                     logFormat="%{yyyy-MM-dd'T'HH:mm:ss.SSSZ}t %h &quot;%r&quot; %s %b %{R}W us" maxFileSize="20" maxFiles="5"/>
  <!-- No HTTP/2: Open Liberty 26.0.0.5 blocks a thread for each stream until another thread has written it, so one page view can
       stop the node. Clients fall back to HTTP/1.1. -->
  <httpEndpoint id="defaultHttpEndpoint" host="${HTTP_HOST}" httpPort="${HTTP_PORT}" protocolVersion="http/1.1"
                accessLoggingRef="accessLog" onError="FAIL">
    <headers setIfMissing="Cache-Control:no-store" add="Vary:Accept" remove="$WSEP,Set-Cookie,Access-Control-Allow-Credentials,io.openliberty.trace"/>
  </httpEndpoint>
  <!-- A client has 10 s for each 8 KiB, or chunk, of a body, and 75 s for its next request (clients close after 60 s). The application knows how large a body may
       be, and decompresses it: the platform takes one that breaks off for a whole one. -->
  <httpOptions id="defaultHttpOptions" removeServerHeader="true" readTimeout="10s" writeTimeout="30s" persistTimeout="75s"
               limitNumHeaders="64" limitFieldSize="32768" AutoDecompression="false" NoCacheCookiesControl="false"/>
  <!-- So long a server that stops lets answers end: as long as a primary may take to hand over. It waits up to 30 s for its own
       threads, and then, by default, for another minute. -->
  <channelfw chainQuiesceTimeout="10s"/>
  <webContainer servletDestroyWaitTime="1"/>
  <!-- The application adds threads while these are blocked: ElasticPool. -->
  <executor coreThreads="8" maxThreads="8"/>
  <variable name="HTTP_MAX_CONNECTIONS" defaultValue="25000"/>
  <tcpOptions id="defaultTCPOptions" maxOpenConnections="${HTTP_MAX_CONNECTIONS}"/>

  <!-- Doors that are closed, and traces that are sent, on demand. Only the environment is known when files are included; the
       application refuses to start where one was meant, and is not here. -->
  <include location="${server.config.dir}/tls-${env.TLS}.xml" optional="true"/>
  <include location="${server.config.dir}/telemetry-${env.TELEMETRY}.xml" optional="true"/>
  <include location="${server.config.dir}/cors-${env.CORS}.xml" optional="true"/>

  <!-- Numbers of the server and the Java process; PlatformFilters decides who sees names. Counting every request and every
       session would cost time, and the application counts its own. -->
  <mpMetrics authentication="false"/>
  <monitor filter="JVM"/>

  <!-- mpMetrics starts the platform's security service, which creates keys for its cookies and needs a password for them. The node
       checks tokens itself, so these keys protect nothing. -->
  <ltpa keysPassword="unused"/>

  <!-- A shorter start. No library has beans, so none is searched for them. The generator of plugin-cfg.xml, a file for IBM HTTP
       Server, has no switch; without a web container it never starts. -->
  <cdi enableImplicitBeanArchives="false"/>
  <pluginConfiguration webContainer.target="(type=none)"/>

  <!-- No proxy in front is trusted to say who the client is. -->
  <httpDispatcher enableWelcomePage="false" trustedHeaderOrigin="none" trustedSensitiveHeaderOrigin="none"/>

  <!-- launch.sh sets "disabled", except in dev mode. -->
  <variable name="UPDATE_TRIGGER" defaultValue="polled"/>
  <config updateTrigger="${UPDATE_TRIGGER}"/>
  <applicationMonitor updateTrigger="${UPDATE_TRIGGER}" dropinsEnabled="false"/>

  <!-- The platform's default scheduler is taken away: RESTEasy looks it up for each request that is answered later, without using it,
       and gives up only once there is none. That took a seventh of the processor time of an append. -->
  <managedScheduledExecutorService id="DefaultManagedScheduledExecutorService" javaCompDefaultName=""/>

  <!-- The ports open after the application has started, or after this time. The application first checks that they are free. -->
  <applicationManager startTimeout="10m"/>

  <webApplication location="replicated-log.war" contextRoot="/"/>
</server>
