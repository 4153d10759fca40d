<?xml version="1.0" encoding="UTF-8"?>
<server description="Included where the environment says CORS_ALLOWED_ORIGINS: pages of these sites may read answers">

  <cors domain="/api" allowedOrigins="${CORS_ALLOWED_ORIGINS}" allowedMethods="GET, HEAD, POST, DELETE"
        allowedHeaders="Accept, Authorization, Content-Encoding, Content-Type, Idempotency-Key, Idempotency-Since, If-Match, If-None-Match, Last-Event-ID, Log-Id, Log-Known, Log-Last-Entry, Log-Place, traceparent, tracestate"
        exposeHeaders="Accept-Encoding, Allow, ETag, Location, Log-End, Log-Erased, Log-Forks, Log-Id, Log-Last-Entry, Log-Start, Log-Trimmed, Retry-After, WWW-Authenticate" maxAge="600"/>
</server>
