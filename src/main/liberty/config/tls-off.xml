<?xml version="1.0" encoding="UTF-8"?>
<server description="Included where the environment does not say TLS=on">

  <httpEndpoint id="defaultHttpEndpoint" httpsPort="-1"/>
</server>
