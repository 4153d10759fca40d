<?xml version="1.0" encoding="UTF-8"?>
<server description="Included where the environment says TLS=on">

  <variable name="replicatedlog.tls" value="on"/>
  <variable name="HTTP_PORT" defaultValue="-1"/>

  <!-- PKCS12 files. With PEM files, launch.sh sets the last three variables. -->
  <variable name="HTTPS_PORT" defaultValue="8443"/>
  <variable name="TLS_KEY_STORE" defaultValue="${server.config.dir}/resources/security/keystore.p12"/>
  <variable name="TLS_TRUST_STORE" defaultValue="${server.config.dir}/resources/security/truststore.p12"/>
  <variable name="KEY_STORE_TRIGGER" defaultValue="polled"/>

  <httpEndpoint id="defaultHttpEndpoint" httpsPort="${HTTPS_PORT}"/>

  <!-- The caller reports a failed handshake with its cause. The server would write a stack trace for each one. -->
  <sslOptions id="defaultSSLOptions" suppressHandshakeErrors="true"/>

  <!-- Certificates are renewed while the node runs: new connections use what is in the files, whatever UPDATE_TRIGGER says of the others.
       The node calls others with the same settings, and with the names that they are called by. -->
  <ssl id="defaultSSLConfig" keyStoreRef="nodeKeyStore" trustStoreRef="trustStore" sslProtocol="TLSv1.3,TLSv1.2"
       verifyHostname="true"/>
  <!-- The issuer of tokens may have a certificate of an authority that Java knows. Nodes may not. -->
  <ssl id="issuerSSLConfig" keyStoreRef="nodeKeyStore" trustStoreRef="trustStore" trustDefaultCerts="true"
       sslProtocol="TLSv1.3,TLSv1.2" verifyHostname="true"/>
  <!-- Not named defaultKeyStore: the server would replace a missing file by a certificate that no caller trusts. -->
  <keyStore id="nodeKeyStore" location="${TLS_KEY_STORE}" password="${TLS_KEY_STORE_PASSWORD}" type="PKCS12"
            readOnly="true" updateTrigger="${KEY_STORE_TRIGGER}" pollingRate="2s"/>
  <keyStore id="trustStore" location="${TLS_TRUST_STORE}" password="${TLS_KEY_STORE_PASSWORD}" type="PKCS12"
            readOnly="true" updateTrigger="${KEY_STORE_TRIGGER}" pollingRate="2s"/>
</server>
