<!-- Sends the events of Log4j2 to the log. Add log4j-layout-template-json. The appender uses Java's trust store. -->
<Configuration>
  <Appenders>
    <Http name="log" url="https://n1:8443/api/v1/ingest/shop">
      <Property name="Authorization" value="Bearer ${env:LOG_TOKEN}"/>
      <JsonTemplateLayout/>
    </Http>
  </Appenders>
  <Loggers><Root level="info"><AppenderRef ref="log"/></Root></Loggers>
</Configuration>
