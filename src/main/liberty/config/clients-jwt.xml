<?xml version="1.0" encoding="UTF-8"?>
<server description="Included where the environment says CLIENT_AUTHENTICATION=jwt">

  <featureManager>
    <feature>mpJwt-2.1</feature>
    <feature>appSecurity-6.0</feature>
  </featureManager>

  <!-- The issuer and its key come from MP_JWT_VERIFY_ISSUER and MP_JWT_VERIFY_PUBLICKEY_LOCATION. Calls between nodes carry
       no such token; they are looked at by the application itself.
       The server refuses a token without the one claim that it takes for the name. Every valid token has "iss"; the application
       finds the real name, and the roles (ClientRoles). -->
  <mpJwt id="defaultMpJwt" authFilterRef="notFromNodes" userNameAttribute="iss" hostNameVerificationEnabled="true"/>
  <authFilter id="notFromNodes">
    <requestUrl urlPattern="/api/v1/internal/" matchType="notContain"/>
  </authFilter>
</server>
