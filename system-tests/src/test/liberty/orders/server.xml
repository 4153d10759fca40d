<?xml version="1.0" encoding="UTF-8"?>
<server description="Applications that keep their orders and notes in the log, with the client in their WARs">

  <featureManager>
    <platform>jakartaee-11.0</platform>
    <platform>microProfile-7.1</platform>
    <feature>restfulWS</feature>
    <feature>cdi</feature>
    <feature>concurrent</feature>
    <feature>jsonp</feature>
    <feature>mpConfig</feature>
    <feature>mpHealth</feature>
  </featureManager>

  <httpEndpoint id="defaultHttpEndpoint" host="${HTTP_HOST}" httpPort="${HTTP_PORT}" httpsPort="-1"/>
  <webApplication location="orders.war" contextRoot="/"/>
  <webApplication location="archive.war" contextRoot="/archive"/>
</server>
