# The HTTP API for clients: the platform does not scan the resources (microprofile-config.properties), and OpenApiTest
# compares them with this file. The testing API is not described; node-api.yaml has the calls between nodes.
openapi: 3.1.0
info:
  title: Replicated Log
  version: "1"
  description: An ordered log of messages, replicated to every node. One node, the primary, decides the order.
tags:
  - name: Log
    description: Append and read
  - name: Streams
    description: Named groups of entries that share the log's total order
  - name: Consumers
    description: >-
      Check consumer lag and failures, manage dead letters, and replay entries. Any node forwards these requests to the
      primary
  - name: Cluster
    description: The nodes, their roles and their health
security:
  - token: []

paths:

  /api/v1/append:
    post:
      tags: [Log]
      operationId: append
      summary: Append messages
      description: >-
        Appends a message and responds once w nodes have stored it. Several messages are stored atomically, at consecutive
        offsets. With application/x-ndjson, send a JSON string or an object with "message" or "data" on each line, and pass w
        and timeoutMs in the query. A line with a "timestamp" is rejected, unless it is an exported entry with "offset" and
        "epoch"; only the command "import" keeps old times. You can call any node. A secondary forwards your request to the primary, or redirects you
        if you pass redirect=true (use curl --location).
      parameters:
        - $ref: "#/components/parameters/w"
        - $ref: "#/components/parameters/timeoutMs"
        - $ref: "#/components/parameters/redirect"
        - $ref: "#/components/parameters/Idempotency-Key"
        - $ref: "#/components/parameters/Idempotency-Since"
        - $ref: "#/components/parameters/Log-Id"
        - name: If-Match
          in: header
          description: >-
            The end offset you expect, in quotes, as in a read's ETag. If the log ends elsewhere, nothing is stored (412).
            Weak ETags, which some proxies produce, also work
          schema: { type: string }
          example: '"42"'
        - $ref: "#/components/parameters/Log-Last-Entry"
        - $ref: "#/components/parameters/Log-Place"
      requestBody:
        required: true
        content:
          application/json:
            schema: { $ref: "#/components/schemas/Append" }
            examples:
              majority:
                value: { message: hello }
              every node, for three seconds:
                value: { message: hello, w: all, timeoutMs: 3000 }
              several:
                value: { messages: [hello, world], w: 2 }
              several streams:
                value:
                  entries: [{ stream: order-17, message: paid }, { stream: stock-3, message: reserved }]
                  expect: { order-17: 5130 }
          application/x-ndjson:
            schema: { type: string }
            examples:
              two:
                value: |
                  "hello"
                  {"message":"world"}
      responses:
        "200": { $ref: "#/components/responses/appended" }
        "202": { $ref: "#/components/responses/timedOut" }
        "307": { $ref: "#/components/responses/redirected" }
        "400": { $ref: "#/components/responses/problem" }
        "401": { $ref: "#/components/responses/problem" }
        "403": { $ref: "#/components/responses/problem" }
        "408": { $ref: "#/components/responses/problem" }
        "409": { $ref: "#/components/responses/problem" }
        "412": { $ref: "#/components/responses/problem" }
        "413": { $ref: "#/components/responses/problem" }
        "415": { $ref: "#/components/responses/problem" }
        "421": { $ref: "#/components/responses/problem" }
        "422": { $ref: "#/components/responses/problem" }
        "429": { $ref: "#/components/responses/problem" }
        "500": { $ref: "#/components/responses/problem" }
        "503": { $ref: "#/components/responses/problem" }
        "507": { $ref: "#/components/responses/problem" }

  /api/v1/appends:
    post:
      tags: [Log]
      operationId: appendMany
      summary: Batch independent appends
      description: >-
        Send one append per line or array element. The optional fields key, since, expectEnd and logId replace the headers
        Idempotency-Key, Idempotency-Since, If-Match and Log-Id. Appends are applied in order, and a request is limited to
        1,000 appends and 10,000 messages. A malformed request stores nothing.
      parameters:
        - $ref: "#/components/parameters/Log-Last-Entry"
        - $ref: "#/components/parameters/Log-Place"
      requestBody:
        required: true
        content:
          application/json:
            schema: { type: array, items: { $ref: "#/components/schemas/IndependentAppend" } }
            examples:
              two:
                value: [{ message: placed, stream: order-17, key: first }, { message: hello, key: second }]
          application/x-ndjson:
            schema: { type: string }
            examples:
              two:
                value: |
                  {"message":"placed","stream":"order-17","expect":{"order-17":null},"key":"first"}
                  {"message":"hello","key":"second"}
      responses:
        "200":
          description: >-
            One result or problem document per append, in the request's format. After a 429, 503 or 507, the remaining
            appends are not attempted, and get the problem type skipped
          headers:
            Log-Id: { $ref: "#/components/headers/logId" }
          content:
            application/json:
              schema: { type: array, items: { $ref: "#/components/schemas/Outcome" } }
          x-streamed-content:
            application/x-ndjson:
              schema: { type: string }
        "400": { $ref: "#/components/responses/problem" }
        "401": { $ref: "#/components/responses/problem" }
        "403": { $ref: "#/components/responses/problem" }
        "408": { $ref: "#/components/responses/problem" }
        "409": { $ref: "#/components/responses/problem" }
        "413": { $ref: "#/components/responses/problem" }
        "415": { $ref: "#/components/responses/problem" }
        "421": { $ref: "#/components/responses/problem" }
        "429": { $ref: "#/components/responses/problem" }
        "500": { $ref: "#/components/responses/problem" }
        "503": { $ref: "#/components/responses/problem" }

  /api/v1/ingest/{name}:
    post:
      tags: [Streams]
      operationId: ingest
      summary: Ingest events from other programs
      description: >-
        Stores the whole body, up to 16 MiB, as data. Each JSON value, or element of a top-level array, becomes an entry.
        Other text becomes one entry, unless it consists only of JSON objects. CloudEvents are stored in structured form. You
        get 422 for a body that will never be accepted, 503 for a transient failure, and 415 only if you send
        WebHook-Request-Origin. To store request headers with each event, add headers=NAME,NAME to the query.
      # "headers" is not listed: a Java client that OpenAPI Generator makes with a parameter of this name does not compile.
      parameters:
        - $ref: "#/components/parameters/stream"
        - $ref: "#/components/parameters/split"
        - $ref: "#/components/parameters/invalid"
        - $ref: "#/components/parameters/w"
        - $ref: "#/components/parameters/timeoutMs"
        - $ref: "#/components/parameters/timeout"
        - $ref: "#/components/parameters/Idempotency-Key"
      requestBody:
        required: true
        content:
          application/json:
            schema: {}
            examples:
              one:
                value: { order: 17, state: paid }
          application/x-ndjson:
            schema: { type: string }
          text/plain:
            schema: { type: string }
          "*/*":
            schema: { type: string }
      responses:
        "200":
          description: All events are stored
          headers:
            Log-Id: { $ref: "#/components/headers/logId" }
          content:
            application/json:
              schema: { $ref: "#/components/schemas/Ingested" }
        "401": { $ref: "#/components/responses/problem" }
        "403": { $ref: "#/components/responses/problem" }
        "415": { $ref: "#/components/responses/problem" }
        "422": { $ref: "#/components/responses/problem" }
        "503": { $ref: "#/components/responses/problem" }
    head:
      tags: [Streams]
      operationId: checkIngest
      summary: Check a stream name and token before sending events
      parameters:
        - $ref: "#/components/parameters/stream"
        - $ref: "#/components/parameters/split"
        - $ref: "#/components/parameters/invalid"
        - $ref: "#/components/parameters/w"
        - $ref: "#/components/parameters/timeoutMs"
        - $ref: "#/components/parameters/timeout"
      responses:
        "200":
          description: The name is valid, and the caller may store events
        "400": { $ref: "#/components/responses/problem" }
        "401": { $ref: "#/components/responses/problem" }
        "403": { $ref: "#/components/responses/problem" }
        "421": { $ref: "#/components/responses/problem" }
        "500": { $ref: "#/components/responses/problem" }
    options:
      tags: [Streams]
      operationId: allowWebhook
      summary: Validate a CloudEvents webhook
      parameters:
        - $ref: "#/components/parameters/stream"
        - $ref: "#/components/parameters/split"
        - $ref: "#/components/parameters/invalid"
        - $ref: "#/components/parameters/w"
        - $ref: "#/components/parameters/timeoutMs"
        - $ref: "#/components/parameters/timeout"
        - name: WebHook-Request-Origin
          in: header
          description: The host name of the sender
          schema: { type: string }
      responses:
        "200":
          description: The sender may deliver events
          headers:
            WebHook-Allowed-Origin:
              description: The value of WebHook-Request-Origin; absent without it
              schema: { type: string }
            WebHook-Allowed-Rate:
              description: "*: no limit"
              schema: { type: string }
        "400": { $ref: "#/components/responses/problem" }
        "401": { $ref: "#/components/responses/problem" }
        "403": { $ref: "#/components/responses/problem" }
        "421": { $ref: "#/components/responses/problem" }
        "500": { $ref: "#/components/responses/problem" }

  /api/v1/ingest/{name}/v1/logs:
    post:
      tags: [Streams]
      operationId: exportLogs
      summary: Ingest OpenTelemetry logs
      description: >-
        Accepts OTLP/HTTP, up to 16 MiB. Each log record becomes a JSON entry, with its resource and scope. An oversized
        record is stored in pieces, or rejected individually if you pass invalid=refuse. If it is the only one, the request
        gets 413.
      parameters:
        - $ref: "#/components/parameters/stream"
        - $ref: "#/components/parameters/invalid"
        - $ref: "#/components/parameters/w"
        - $ref: "#/components/parameters/timeoutMs"
        - $ref: "#/components/parameters/Idempotency-Key"
      requestBody:
        required: true
        description: An ExportLogsServiceRequest
        content:
          application/json:
            schema: { type: object }
            examples:
              one:
                value: { resourceLogs: [{ scopeLogs: [{ logRecords: [{ body: { stringValue: paid } }] }] }] }
          application/x-protobuf:
            schema: { type: string, format: binary }
      responses:
        "200":
          description: An ExportLogsServiceResponse, in the encoding of the request. All records are stored, except those that it rejects
          headers:
            Log-Id: { $ref: "#/components/headers/logId" }
          content:
            application/json:
              schema: { type: object }
            application/x-protobuf:
              schema: { type: string, format: binary }
        "400": { $ref: "#/components/responses/otlpFailure" }
        "401": { $ref: "#/components/responses/otlpFailure" }
        "403": { $ref: "#/components/responses/otlpFailure" }
        "413": { $ref: "#/components/responses/otlpFailure" }
        "415": { $ref: "#/components/responses/otlpFailure" }
        "503": { $ref: "#/components/responses/otlpFailure" }

  /api/v1/messages:
    get:
      tags: [Log]
      operationId: readMessages
      summary: Read messages
      description: >-
        Returns all messages currently on the node you call, in order. With from or limit, you get one page and the next
        offset. Reading below the log's start returns 410.
      parameters:
        - $ref: "#/components/parameters/messagesFrom"
        - $ref: "#/components/parameters/messagesLimit"
        - $ref: "#/components/parameters/messagesLevel"
        - $ref: "#/components/parameters/Log-Id"
        - $ref: "#/components/parameters/logId"
        - $ref: "#/components/parameters/Log-Last-Entry"
        - $ref: "#/components/parameters/Log-Place"
      responses:
        "200":
          description: The messages, streamed
          headers:
            Log-Id: { $ref: "#/components/headers/logId" }
            Log-Last-Entry: { $ref: "#/components/headers/lastEntry" }
          content:
            application/json:
              schema: { $ref: "#/components/schemas/Messages" }
              examples:
                two:
                  value: { messages: [hello, world] }
                with from or limit:
                  value: { messages: [world], next: 2 }
        "400": { $ref: "#/components/responses/problem" }
        "401": { $ref: "#/components/responses/problem" }
        "403": { $ref: "#/components/responses/problem" }
        "409": { $ref: "#/components/responses/problem" }
        "410": { $ref: "#/components/responses/problem" }
        "421": { $ref: "#/components/responses/problem" }
        "429": { $ref: "#/components/responses/problem" }
        "500": { $ref: "#/components/responses/problem" }
        "503": { $ref: "#/components/responses/problem" }
    head:
      tags: [Log]
      operationId: messagesEnd
      summary: Get the end offset
      parameters:
        - $ref: "#/components/parameters/messagesFrom"
        - $ref: "#/components/parameters/messagesLimit"
        - $ref: "#/components/parameters/messagesLevel"
        - $ref: "#/components/parameters/Log-Id"
        - $ref: "#/components/parameters/logId"
        - $ref: "#/components/parameters/Log-Last-Entry"
        - $ref: "#/components/parameters/Log-Place"
      responses:
        "200":
          description: The end offset of this node's log
          headers:
            Log-Id: { $ref: "#/components/headers/logId" }
            ETag: { $ref: "#/components/headers/tag" }
            Log-End: { $ref: "#/components/headers/end" }
            Log-Start: { $ref: "#/components/headers/start" }
        "400": { $ref: "#/components/responses/problem" }
        "401": { $ref: "#/components/responses/problem" }
        "403": { $ref: "#/components/responses/problem" }
        "409": { $ref: "#/components/responses/problem" }
        "410": { $ref: "#/components/responses/problem" }
        "421": { $ref: "#/components/responses/problem" }
        "500": { $ref: "#/components/responses/problem" }
        "503": { $ref: "#/components/responses/problem" }

  /api/v1/entries:
    get:
      tags: [Log]
      operationId: readEntries
      summary: Read entries
      description: >-
        Returns a JSON page of entries from any node. Add waitMs for long polling. Accept application/x-ndjson to stream one
        entry per line up to the current end, or text/event-stream to subscribe to server-sent events until your token
        expires. With level=linearizable, a JSON or NDJSON read sees everything committed before your request arrived, or
        fails with 503 if the node cannot guarantee that.
      parameters:
        - $ref: "#/components/parameters/entriesFrom"
        - $ref: "#/components/parameters/entriesLimit"
        - $ref: "#/components/parameters/entriesLevel"
        - $ref: "#/components/parameters/waitMs"
        - $ref: "#/components/parameters/since"
        - $ref: "#/components/parameters/until"
        - $ref: "#/components/parameters/as"
        - $ref: "#/components/parameters/order"
        - $ref: "#/components/parameters/erased"
        - $ref: "#/components/parameters/erasures"
        - $ref: "#/components/parameters/Last-Event-ID"
        - $ref: "#/components/parameters/lastEventId"
        - $ref: "#/components/parameters/prefix"
        - $ref: "#/components/parameters/Log-Id"
        - $ref: "#/components/parameters/logId"
        - $ref: "#/components/parameters/limitBytes"
        - $ref: "#/components/parameters/before"
        - $ref: "#/components/parameters/where"
        - $ref: "#/components/parameters/contains"
        - $ref: "#/components/parameters/by"
        - $ref: "#/components/parameters/case"
        - $ref: "#/components/parameters/positions"
        - $ref: "#/components/parameters/field"
        - $ref: "#/components/parameters/zone"
        - $ref: "#/components/parameters/decimal"
        - $ref: "#/components/parameters/Log-Last-Entry"
        - $ref: "#/components/parameters/Log-Place"
      responses:
        "200":
          description: The entries
          headers:
            Log-Erased: { $ref: "#/components/headers/erased" }
            Log-Id: { $ref: "#/components/headers/logId" }
            Log-Last-Entry: { $ref: "#/components/headers/lastEntry" }
            ETag: { $ref: "#/components/headers/tag" }
            Log-End: { $ref: "#/components/headers/end" }
          content:
            application/json:
              schema: { $ref: "#/components/schemas/Entries" }
              examples:
                two:
                  value:
                    entries:
                      - { offset: 16, epoch: 1, timestamp: 1767225600000, message: hello }
                      - { offset: 17, epoch: 1, timestamp: 1767225600001, message: world }
                    next: 18
                    start: 0
                    end: 18
                    committed: 18
          # Generators would make each page a page or a string.
          x-streamed-content:
            text/csv:
              schema: { type: string }
            application/x-ndjson:
              schema: { type: string }
              examples:
                two:
                  value: |
                    {"offset":16,"epoch":1,"timestamp":1767225600000,"message":"hello"}
                    {"offset":17,"epoch":1,"timestamp":1767225600001,"message":"world"}
            text/event-stream:
              schema: { type: string }
              examples:
                an entry:
                  value: |+
                    event: entry
                    id: 17
                    data: {"offset":17,"epoch":1,"timestamp":1767225600001,"message":"world"}

                entries that were sent, or lie before the one that was asked for, are not in the log any more:
                  value: |+
                    event: cut
                    id: 15
                    data: {"end":16}

                entries that were to come next have been trimmed:
                  value: |+
                    event: trimmed
                    id: 99
                    data: {"start":100}

                the beginning of a stream, and where the log ends:
                  value: |+
                    retry: 1000
                    : end 18

                    event: position
                    id: 17
                    data: {"next":18}

                nothing new for five seconds:
                  value: |+
                    : end 18

                    event: position
                    id: 17
                    data: {"next":18}

        "400": { $ref: "#/components/responses/problem" }
        "401": { $ref: "#/components/responses/problem" }
        "403": { $ref: "#/components/responses/problem" }
        "409": { $ref: "#/components/responses/problem" }
        "410": { $ref: "#/components/responses/problem" }
        "421": { $ref: "#/components/responses/problem" }
        "429": { $ref: "#/components/responses/problem" }
        "500": { $ref: "#/components/responses/problem" }
        "503": { $ref: "#/components/responses/problem" }
    head:
      tags: [Log]
      operationId: entriesEnd
      summary: Get the end offset
      parameters:
        - $ref: "#/components/parameters/entriesFrom"
        - $ref: "#/components/parameters/entriesLimit"
        - $ref: "#/components/parameters/entriesLevel"
        - $ref: "#/components/parameters/waitMs"
        - $ref: "#/components/parameters/since"
        - $ref: "#/components/parameters/until"
        - $ref: "#/components/parameters/as"
        - $ref: "#/components/parameters/erased"
        - $ref: "#/components/parameters/erasures"
        - $ref: "#/components/parameters/prefix"
        - $ref: "#/components/parameters/Log-Id"
        - $ref: "#/components/parameters/logId"
        - $ref: "#/components/parameters/Log-Last-Entry"
        - $ref: "#/components/parameters/Log-Place"
      responses:
        "200":
          description: The end offset at that level
          headers:
            Log-Erased: { $ref: "#/components/headers/erased" }
            Log-Id: { $ref: "#/components/headers/logId" }
            Log-Last-Entry: { $ref: "#/components/headers/lastEntry" }
            ETag: { $ref: "#/components/headers/tag" }
            Log-End: { $ref: "#/components/headers/end" }
            Log-Start: { $ref: "#/components/headers/start" }
        "400": { $ref: "#/components/responses/problem" }
        "401": { $ref: "#/components/responses/problem" }
        "403": { $ref: "#/components/responses/problem" }
        "409": { $ref: "#/components/responses/problem" }
        "410": { $ref: "#/components/responses/problem" }
        "421": { $ref: "#/components/responses/problem" }
        "429": { $ref: "#/components/responses/problem" }
        "500": { $ref: "#/components/responses/problem" }
        "503": { $ref: "#/components/responses/problem" }

  /api/v1/entries/{offset}:
    get:
      tags: [Log]
      operationId: readEntry
      summary: Read one entry
      description: Returns the entry at an offset. The primary also reports how many nodes have stored it.
      parameters:
        - name: offset
          in: path
          required: true
          description: The entry's offset
          schema: { type: integer, format: int64, minimum: 0 }
          example: 17
        - $ref: "#/components/parameters/Log-Id"
        - $ref: "#/components/parameters/logId"
        - $ref: "#/components/parameters/Log-Last-Entry"
        - $ref: "#/components/parameters/Log-Place"
      responses:
        "200":
          description: The entry
          headers:
            Log-Id: { $ref: "#/components/headers/logId" }
          content:
            application/json:
              schema: { $ref: "#/components/schemas/Entry" }
        "400": { $ref: "#/components/responses/problem" }
        "401": { $ref: "#/components/responses/problem" }
        "403": { $ref: "#/components/responses/problem" }
        "404": { $ref: "#/components/responses/problem" }
        "409": { $ref: "#/components/responses/problem" }
        "410": { $ref: "#/components/responses/problem" }
        "421": { $ref: "#/components/responses/problem" }
        "429": { $ref: "#/components/responses/problem" }
        "500": { $ref: "#/components/responses/problem" }
        "503": { $ref: "#/components/responses/problem" }

  /api/v1/streams:
    get:
      tags: [Streams]
      operationId: listStreams
      summary: List streams
      description: Lists non-empty streams, sorted by name.
      parameters:
        - name: prefix
          in: query
          description: Only streams whose names start with this text
          schema: { type: string }
          example: order-
        - name: after
          in: query
          description: Continue after this name; pass next from the previous page
          schema: { type: string }
        - name: limit
          in: query
          description: The maximum number of streams to return, from 1 to 10,000
          schema: { type: integer, format: int32, minimum: 1, default: 1000 }
        - $ref: "#/components/parameters/Log-Id"
        - $ref: "#/components/parameters/logId"
        - $ref: "#/components/parameters/Log-Last-Entry"
        - $ref: "#/components/parameters/Log-Place"
      responses:
        "200":
          description: The streams
          headers:
            Log-Id: { $ref: "#/components/headers/logId" }
          content:
            application/json:
              schema: { $ref: "#/components/schemas/Streams" }
              examples:
                one:
                  value: { streams: [{ name: order-17, first: 4002, last: 4711 }], next: order-17 }
        "400": { $ref: "#/components/responses/problem" }
        "401": { $ref: "#/components/responses/problem" }
        "403": { $ref: "#/components/responses/problem" }
        "409": { $ref: "#/components/responses/problem" }
        "421": { $ref: "#/components/responses/problem" }
        "429": { $ref: "#/components/responses/problem" }
        "500": { $ref: "#/components/responses/problem" }
        "503": { $ref: "#/components/responses/problem" }

  /api/v1/streams/{name}:
    post:
      tags: [Streams]
      operationId: appendToStream
      summary: Append to a stream
      description: Works like /api/v1/append, for one named stream. You do not need to create the stream first.
      parameters:
        - $ref: "#/components/parameters/stream"
        - $ref: "#/components/parameters/w"
        - $ref: "#/components/parameters/timeoutMs"
        - $ref: "#/components/parameters/redirect"
        - $ref: "#/components/parameters/Idempotency-Key"
        - $ref: "#/components/parameters/Idempotency-Since"
        - $ref: "#/components/parameters/Log-Id"
        - name: If-Match
          in: header
          description: >-
            The next offset or ETag from your last read of this stream, in quotes. If the stream has an entry at or after it,
            nothing is stored (412). * is rejected
          schema: { type: string }
          example: '"42"'
        - name: If-None-Match
          in: header
          description: "*: the messages are stored only if the stream is empty (else 412)"
          schema: { type: string }
          example: "*"
        - $ref: "#/components/parameters/Log-Last-Entry"
        - $ref: "#/components/parameters/Log-Place"
      requestBody:
        required: true
        content:
          application/json:
            schema: { $ref: "#/components/schemas/Append" }
            examples:
              one:
                value: { message: paid }
          application/x-ndjson:
            schema: { type: string }
            examples:
              two:
                value: |
                  "paid"
                  "shipped"
      responses:
        "200": { $ref: "#/components/responses/appended" }
        "202": { $ref: "#/components/responses/timedOut" }
        "307": { $ref: "#/components/responses/redirected" }
        "400": { $ref: "#/components/responses/problem" }
        "401": { $ref: "#/components/responses/problem" }
        "403": { $ref: "#/components/responses/problem" }
        "408": { $ref: "#/components/responses/problem" }
        "409": { $ref: "#/components/responses/problem" }
        "412": { $ref: "#/components/responses/problem" }
        "413": { $ref: "#/components/responses/problem" }
        "415": { $ref: "#/components/responses/problem" }
        "421": { $ref: "#/components/responses/problem" }
        "422": { $ref: "#/components/responses/problem" }
        "429": { $ref: "#/components/responses/problem" }
        "500": { $ref: "#/components/responses/problem" }
        "503": { $ref: "#/components/responses/problem" }
        "507": { $ref: "#/components/responses/problem" }
    get:
      tags: [Streams]
      operationId: readStream
      summary: Read a stream
      description: >-
        Returns a stream's committed entries as a JSON page, application/x-ndjson or text/event-stream, depending on Accept,
        like /api/v1/entries. Streams use the log's offsets, so you see gaps. An unknown stream is empty.
      parameters:
        - $ref: "#/components/parameters/stream"
        - $ref: "#/components/parameters/streamFrom"
        - name: limit
          in: query
          description: >-
            The maximum number of entries. JSON allows 1 to 10,000 (default 1,000), and ends a page early at 16 MiB of
            messages. NDJSON is unlimited by default
          schema: { type: integer, format: int32, minimum: 1 }
        - $ref: "#/components/parameters/streamLevel"
        - $ref: "#/components/parameters/waitMs"
        - $ref: "#/components/parameters/since"
        - $ref: "#/components/parameters/until"
        - $ref: "#/components/parameters/as"
        - $ref: "#/components/parameters/order"
        - $ref: "#/components/parameters/erased"
        - $ref: "#/components/parameters/erasures"
        - $ref: "#/components/parameters/Last-Event-ID"
        - $ref: "#/components/parameters/lastEventId"
        - $ref: "#/components/parameters/Log-Id"
        - $ref: "#/components/parameters/logId"
        - $ref: "#/components/parameters/limitBytes"
        - $ref: "#/components/parameters/before"
        - $ref: "#/components/parameters/where"
        - $ref: "#/components/parameters/contains"
        - $ref: "#/components/parameters/by"
        - $ref: "#/components/parameters/case"
        - $ref: "#/components/parameters/positions"
        - $ref: "#/components/parameters/field"
        - $ref: "#/components/parameters/zone"
        - $ref: "#/components/parameters/decimal"
        - $ref: "#/components/parameters/Log-Last-Entry"
        - $ref: "#/components/parameters/Log-Place"
      responses:
        "200":
          description: The entries
          headers:
            Log-Erased: { $ref: "#/components/headers/erased" }
            Log-Id: { $ref: "#/components/headers/logId" }
            Log-Last-Entry: { $ref: "#/components/headers/lastEntry" }
            Log-Trimmed: { $ref: "#/components/headers/trimmed" }
            ETag: { $ref: "#/components/headers/tag" }
            Log-End: { $ref: "#/components/headers/end" }
            Log-Start: { $ref: "#/components/headers/start" }
          content:
            application/json:
              schema: { $ref: "#/components/schemas/StreamEntries" }
              examples:
                one:
                  value:
                    entries:
                      - { offset: 4711, epoch: 1, timestamp: 1767225600000, message: paid, stream: order-17 }
                    next: 5130
                    start: 0
                    committed: 5130
          # Generators would make each page a page or a string.
          x-streamed-content:
            text/csv:
              schema: { type: string }
            application/x-ndjson:
              schema: { type: string }
            text/event-stream:
              schema: { type: string }
              examples:
                an entry, and then nothing new up to offset 5129:
                  value: |+
                    event: entry
                    id: 4711
                    data: {"offset":4711,"epoch":1,"timestamp":1767225600000,"message":"paid","stream":"order-17"}

                    id: 5129

                    event: position
                    id: 5129
                    data: {"next":5130}

        "400": { $ref: "#/components/responses/problem" }
        "401": { $ref: "#/components/responses/problem" }
        "403": { $ref: "#/components/responses/problem" }
        "409": { $ref: "#/components/responses/problem" }
        "410": { $ref: "#/components/responses/problem" }
        "421": { $ref: "#/components/responses/problem" }
        "429": { $ref: "#/components/responses/problem" }
        "500": { $ref: "#/components/responses/problem" }
        "503": { $ref: "#/components/responses/problem" }
    head:
      tags: [Streams]
      operationId: streamEnd
      summary: Get the offset for a conditional append to a stream
      parameters:
        - $ref: "#/components/parameters/stream"
        - $ref: "#/components/parameters/streamFrom"
        - name: limit
          in: query
          description: >-
            The maximum number of entries to return, from 1 to 10,000; by default 1,000. A page ends earlier once the
            messages have 16 MiB
          schema: { type: integer, format: int32, minimum: 1 }
        - $ref: "#/components/parameters/streamLevel"
        - $ref: "#/components/parameters/waitMs"
        - $ref: "#/components/parameters/since"
        - $ref: "#/components/parameters/until"
        - $ref: "#/components/parameters/as"
        - $ref: "#/components/parameters/erased"
        - $ref: "#/components/parameters/erasures"
        - $ref: "#/components/parameters/Log-Id"
        - $ref: "#/components/parameters/logId"
        - $ref: "#/components/parameters/Log-Last-Entry"
        - $ref: "#/components/parameters/Log-Place"
      responses:
        "200":
          description: The ETag contains the offset to send as If-Match
          headers:
            Log-Erased: { $ref: "#/components/headers/erased" }
            Log-Id: { $ref: "#/components/headers/logId" }
            Log-Last-Entry: { $ref: "#/components/headers/lastEntry" }
            ETag: { $ref: "#/components/headers/tag" }
            Log-End: { $ref: "#/components/headers/end" }
            Log-Start: { $ref: "#/components/headers/start" }
        "400": { $ref: "#/components/responses/problem" }
        "401": { $ref: "#/components/responses/problem" }
        "403": { $ref: "#/components/responses/problem" }
        "409": { $ref: "#/components/responses/problem" }
        "410": { $ref: "#/components/responses/problem" }
        "421": { $ref: "#/components/responses/problem" }
        "429": { $ref: "#/components/responses/problem" }
        "500": { $ref: "#/components/responses/problem" }
        "503": { $ref: "#/components/responses/problem" }

  /api/v1/consumers:
    get:
      tags: [Consumers]
      operationId: listConsumers
      summary: List the consumers
      description: >-
        Lists all consumers whose positions your token can read, running or not, sorted by name. The scan for unread entries
        stops after a quarter of a second, and resumes on your next request.
      parameters:
        - name: after
          in: query
          description: The next field of the previous page
          schema: { type: string }
        - name: limit
          in: query
          description: The maximum number of consumers in the response
          schema: { type: integer, minimum: 1, maximum: 1000, default: 1000 }
      responses:
        "200":
          description: A page of consumers
          content:
            application/json:
              schema: { $ref: "#/components/schemas/ConsumerList" }
              examples:
                billing:
                  value: { consumers: [{ name: billing, problems: [], failing: [], failed: 0, retrying: false, mayHaveLost: false, unread: { count: 0, complete: true }, streams: order-*, position: 1200, generation: 0, storedAt: 1767225600000 }] }
        "400": { $ref: "#/components/responses/problem" }
        "401": { $ref: "#/components/responses/problem" }
        "403": { $ref: "#/components/responses/problem" }
        "421": { $ref: "#/components/responses/problem" }
        "429": { $ref: "#/components/responses/problem" }
        "500": { $ref: "#/components/responses/problem" }
        "503": { $ref: "#/components/responses/problem" }

  /api/v1/consumers/{name}:
    get:
      tags: [Consumers]
      operationId: showConsumer
      summary: Show one consumer
      description: Returns the consumer's state, including its dead letters if your token can read failed:NAME.
      parameters:
        - $ref: "#/components/parameters/consumer"
        - name: from
          in: query
          description: The next field of the previous page of failed entries
          schema: { type: integer, format: int64, minimum: 0 }
        - name: limit
          in: query
          description: The maximum number of failed entries in the response
          schema: { type: integer, minimum: 0, maximum: 1000, default: 100 }
      responses:
        "200":
          description: The consumer
          content:
            application/json:
              schema: { $ref: "#/components/schemas/ConsumerState" }
              examples:
                billing:
                  value: { name: billing, problems: [], failing: [], failed: 0, retrying: false, mayHaveLost: false, unread: { count: 0, complete: true }, streams: order-*, position: 1200, generation: 0, storedAt: 1767225600000, failedEntries: [], end: 1207 }
        "400": { $ref: "#/components/responses/problem" }
        "401": { $ref: "#/components/responses/problem" }
        "403": { $ref: "#/components/responses/problem" }
        "404": { $ref: "#/components/responses/problem" }
        "421": { $ref: "#/components/responses/problem" }
        "429": { $ref: "#/components/responses/problem" }
        "500": { $ref: "#/components/responses/problem" }
        "503": { $ref: "#/components/responses/problem" }
    delete:
      tags: [Consumers]
      operationId: deleteConsumer
      summary: Delete a consumer
      description: Removes the consumer from lists and metrics, and ends its running instances.
      parameters:
        - $ref: "#/components/parameters/consumer"
      responses:
        "200":
          description: The deletion is committed
          content:
            application/json:
              schema: { $ref: "#/components/schemas/ConsumerMove" }
              examples:
                billing:
                  value: { before: { streams: order-*, position: 1200, generation: 0, restore: 1250 } }
        "400": { $ref: "#/components/responses/problem" }
        "401": { $ref: "#/components/responses/problem" }
        "403": { $ref: "#/components/responses/problem" }
        "404": { $ref: "#/components/responses/problem" }
        "409": { $ref: "#/components/responses/problem" }
        "421": { $ref: "#/components/responses/problem" }
        "429": { $ref: "#/components/responses/problem" }
        "500": { $ref: "#/components/responses/problem" }
        "503": { $ref: "#/components/responses/problem" }
        "507": { $ref: "#/components/responses/problem" }

  /api/v1/consumers/{name}/set-aside:
    post:
      tags: [Consumers]
      operationId: setEntryAside
      summary: Dead-letter an entry
      description: >-
        Dead-letters an unread entry, so that the consumer continues without it. Later entries of its stream overtake it, and
        the generation is unchanged. Your token also needs read access to the consumer's streams.
      parameters:
        - $ref: "#/components/parameters/consumer"
      requestBody:
        required: true
        content:
          application/json:
            schema: { $ref: "#/components/schemas/SetAside" }
            examples:
              billing:
                value: { offset: 1200 }
      responses:
        "200":
          description: The change is committed; entries is 0 if the entry was already dead-lettered
          content:
            application/json:
              schema: { $ref: "#/components/schemas/ConsumerChange" }
              examples:
                billing:
                  value: { entries: 1, mayHaveLost: false }
        "400": { $ref: "#/components/responses/problem" }
        "401": { $ref: "#/components/responses/problem" }
        "403": { $ref: "#/components/responses/problem" }
        "404": { $ref: "#/components/responses/problem" }
        "408": { $ref: "#/components/responses/problem" }
        "409": { $ref: "#/components/responses/problem" }
        "413": { $ref: "#/components/responses/problem" }
        "415": { $ref: "#/components/responses/problem" }
        "421": { $ref: "#/components/responses/problem" }
        "429": { $ref: "#/components/responses/problem" }
        "500": { $ref: "#/components/responses/problem" }
        "503": { $ref: "#/components/responses/problem" }
        "507": { $ref: "#/components/responses/problem" }

  /api/v1/consumers/{name}/retry:
    post:
      tags: [Consumers]
      operationId: retryEntries
      summary: Retry dead letters
      description: The consumer delivers these entries ahead of all others. Any that fail are dead-lettered again.
      parameters:
        - $ref: "#/components/parameters/consumer"
      requestBody:
        required: true
        content:
          application/json:
            schema: { $ref: "#/components/schemas/Retry" }
            examples:
              billing:
                value: { offsets: [1200] }
      responses:
        "200":
          description: The request is committed; an instance does the work, now or at its next start
          content:
            application/json:
              schema: { $ref: "#/components/schemas/ConsumerChange" }
              examples:
                billing:
                  value: { entries: 1, mayHaveLost: false }
        "400": { $ref: "#/components/responses/problem" }
        "401": { $ref: "#/components/responses/problem" }
        "403": { $ref: "#/components/responses/problem" }
        "404": { $ref: "#/components/responses/problem" }
        "408": { $ref: "#/components/responses/problem" }
        "409": { $ref: "#/components/responses/problem" }
        "413": { $ref: "#/components/responses/problem" }
        "415": { $ref: "#/components/responses/problem" }
        "421": { $ref: "#/components/responses/problem" }
        "429": { $ref: "#/components/responses/problem" }
        "500": { $ref: "#/components/responses/problem" }
        "503": { $ref: "#/components/responses/problem" }
        "507": { $ref: "#/components/responses/problem" }

  /api/v1/consumers/{name}/dismiss:
    post:
      tags: [Consumers]
      operationId: dismissEntries
      summary: Dismiss dead letters
      description: >-
        Leaves these entries unhandled; their records remain in failed:NAME. If you omit offsets, a reported loss is
        dismissed too.
      parameters:
        - $ref: "#/components/parameters/consumer"
      requestBody:
        required: true
        content:
          application/json:
            schema: { $ref: "#/components/schemas/Dismiss" }
            examples:
              billing:
                value: { offsets: [1200] }
      responses:
        "200":
          description: The change is committed
          content:
            application/json:
              schema: { $ref: "#/components/schemas/ConsumerChange" }
              examples:
                billing:
                  value: { entries: 1, mayHaveLost: false }
        "400": { $ref: "#/components/responses/problem" }
        "401": { $ref: "#/components/responses/problem" }
        "403": { $ref: "#/components/responses/problem" }
        "404": { $ref: "#/components/responses/problem" }
        "408": { $ref: "#/components/responses/problem" }
        "409": { $ref: "#/components/responses/problem" }
        "413": { $ref: "#/components/responses/problem" }
        "415": { $ref: "#/components/responses/problem" }
        "421": { $ref: "#/components/responses/problem" }
        "429": { $ref: "#/components/responses/problem" }
        "500": { $ref: "#/components/responses/problem" }
        "503": { $ref: "#/components/responses/problem" }
        "507": { $ref: "#/components/responses/problem" }

  /api/v1/consumers/{name}/rewind:
    post:
      tags: [Consumers]
      operationId: rewindConsumer
      summary: Move a consumer's position
      description: >-
        Moves the position back to replay entries, or forward to skip them, and raises the generation. If you pass streams,
        the consumer need not exist yet.
      parameters:
        - $ref: "#/components/parameters/consumer"
      requestBody:
        required: true
        content:
          application/json:
            schema: { $ref: "#/components/schemas/Rewind" }
            examples:
              billing:
                value: { to: 1300 }
      responses:
        "200":
          description: The new position, which is committed unless this is a dry run
          content:
            application/json:
              schema: { $ref: "#/components/schemas/ConsumerMove" }
              examples:
                billing:
                  value: { streams: order-*, position: 1300, generation: 1, before: { streams: order-*, position: 1200, generation: 0, restore: 1250 }, passed: { count: 37, complete: true } }
        "400": { $ref: "#/components/responses/problem" }
        "401": { $ref: "#/components/responses/problem" }
        "403": { $ref: "#/components/responses/problem" }
        "404": { $ref: "#/components/responses/problem" }
        "408": { $ref: "#/components/responses/problem" }
        "409": { $ref: "#/components/responses/problem" }
        "413": { $ref: "#/components/responses/problem" }
        "415": { $ref: "#/components/responses/problem" }
        "421": { $ref: "#/components/responses/problem" }
        "429": { $ref: "#/components/responses/problem" }
        "500": { $ref: "#/components/responses/problem" }
        "503": { $ref: "#/components/responses/problem" }
        "507": { $ref: "#/components/responses/problem" }

  /api/v1/consumers/{name}/errors:
    post:
      tags: [Consumers]
      operationId: reportErrors
      summary: Report the errors of failing entries
      description: >-
        Called by the active instance. The primary keeps the errors in memory, and shows them for entries that the position
        lists as failing.
      parameters:
        - $ref: "#/components/parameters/consumer"
      requestBody:
        required: true
        content:
          application/json:
            schema: { $ref: "#/components/schemas/HandlerErrors" }
            examples:
              billing:
                value: { "1200": no account }
      responses:
        "200":
          description: The primary has the errors
          content:
            application/json:
              schema: { $ref: "#/components/schemas/ErrorsTaken" }
              examples:
                billing:
                  value: { entries: 1 }
        "400": { $ref: "#/components/responses/problem" }
        "401": { $ref: "#/components/responses/problem" }
        "403": { $ref: "#/components/responses/problem" }
        "408": { $ref: "#/components/responses/problem" }
        "413": { $ref: "#/components/responses/problem" }
        "415": { $ref: "#/components/responses/problem" }
        "421": { $ref: "#/components/responses/problem" }
        "429": { $ref: "#/components/responses/problem" }
        "500": { $ref: "#/components/responses/problem" }
        "503": { $ref: "#/components/responses/problem" }

  /api/v1/cluster:
    get:
      tags: [Cluster]
      operationId: getCluster
      summary: Get the cluster status
      description: >-
        Returns this node's role and log state. The primary adds the quorum and each secondary's state; other nodes list the
        primary and the members.
      responses:
        "200":
          description: The state
          content:
            application/json:
              schema:
                oneOf:
                  - $ref: "#/components/schemas/Primary"
                  - $ref: "#/components/schemas/Secondary"
        "400": { $ref: "#/components/responses/problem" }
        "401": { $ref: "#/components/responses/problem" }
        "403": { $ref: "#/components/responses/problem" }
        "421": { $ref: "#/components/responses/problem" }
        "500": { $ref: "#/components/responses/problem" }

  /api/v1/ready:
    get:
      tags: [Cluster]
      operationId: getReadiness
      summary: Check whether this node is ready for clients
      description: >-
        For load balancers; needs no token. A node is ready once it is a member and has caught up with the primary. A
        member that finds no primary for 40 s is ready with the entries that it has.
      responses:
        "200":
          description: The node is ready
          content:
            application/json:
              schema:
                type: object
                required: [ready]
                properties:
                  ready: { type: boolean, description: Always true }
        "400": { $ref: "#/components/responses/problem" }
        "500": { $ref: "#/components/responses/problem" }
        "503": { $ref: "#/components/responses/problem" }

  /api/v1/cluster/primary:
    get:
      tags: [Cluster]
      operationId: getPrimary
      summary: Get the cluster status from the primary
      description: >-
        Returns the primary's /api/v1/cluster response through any node. A primary that has just stepped down responds as a
        secondary.
      responses:
        "200":
          description: The state
          content:
            application/json:
              schema:
                oneOf:
                  - $ref: "#/components/schemas/Primary"
                  - $ref: "#/components/schemas/Secondary"
        "400": { $ref: "#/components/responses/problem" }
        "401": { $ref: "#/components/responses/problem" }
        "403": { $ref: "#/components/responses/problem" }
        "421": { $ref: "#/components/responses/problem" }
        "500": { $ref: "#/components/responses/problem" }
        "503": { $ref: "#/components/responses/problem" }
    post:
      tags: [Cluster]
      operationId: promote
      summary: Promote a node
      description: >-
        Transfers leadership to a member. The primary briefly pauses appends so that the member can catch up and start an
        election. If no primary is reachable, the election starts immediately. Any node forwards this request.
      requestBody:
        required: true
        content:
          application/json:
            schema: { $ref: "#/components/schemas/Promotion" }
            examples:
              the second node:
                value: { node: "http://node2:8080" }
      responses:
        "200":
          description: The node is now the primary
          content:
            application/json:
              schema:
                type: object
                required: [primary]
                properties:
                  primary:
                    type: string
                    format: uri
                    description: The new primary
              examples:
                the second node:
                  value: { primary: "http://node2:8080" }
        "400": { $ref: "#/components/responses/problem" }
        "401": { $ref: "#/components/responses/problem" }
        "403": { $ref: "#/components/responses/problem" }
        "404": { $ref: "#/components/responses/problem" }
        "408": { $ref: "#/components/responses/problem" }
        "409": { $ref: "#/components/responses/problem" }
        "413": { $ref: "#/components/responses/problem" }
        "415": { $ref: "#/components/responses/problem" }
        "421": { $ref: "#/components/responses/problem" }
        "429": { $ref: "#/components/responses/problem" }
        "500": { $ref: "#/components/responses/problem" }
        "503": { $ref: "#/components/responses/problem" }

  /api/v1/cluster/nodes:
    post:
      tags: [Cluster]
      operationId: addNode
      summary: Add a node
      description: >-
        Adds the node as a learner, which automatically becomes a member once it has replicated all committed entries. Adding
        an existing node changes nothing. Any node forwards this request to the primary.
      requestBody:
        required: true
        content:
          application/json:
            schema: { $ref: "#/components/schemas/NewNode" }
            examples:
              a fourth node:
                value: { url: "http://node4:8080" }
      responses:
        "200": { $ref: "#/components/responses/node" }
        "202": { $ref: "#/components/responses/node" }
        "400": { $ref: "#/components/responses/problem" }
        "401": { $ref: "#/components/responses/problem" }
        "403": { $ref: "#/components/responses/problem" }
        "408": { $ref: "#/components/responses/problem" }
        "409": { $ref: "#/components/responses/problem" }
        "413": { $ref: "#/components/responses/problem" }
        "415": { $ref: "#/components/responses/problem" }
        "421": { $ref: "#/components/responses/problem" }
        "429": { $ref: "#/components/responses/problem" }
        "500": { $ref: "#/components/responses/problem" }
        "503": { $ref: "#/components/responses/problem" }
    delete:
      tags: [Cluster]
      operationId: removeNode
      summary: Remove a node
      description: >-
        Removes a member or learner. If you remove the primary, it transfers leadership first. Any node forwards this request
        to the primary.
      parameters:
        - name: url
          in: query
          required: true
          description: The URL of a member or learner, as GET /api/v1/cluster shows it
          schema: { type: string, format: uri }
      responses:
        "200": { $ref: "#/components/responses/node" }
        "202": { $ref: "#/components/responses/node" }
        "400": { $ref: "#/components/responses/problem" }
        "401": { $ref: "#/components/responses/problem" }
        "403": { $ref: "#/components/responses/problem" }
        "404": { $ref: "#/components/responses/problem" }
        "409": { $ref: "#/components/responses/problem" }
        "421": { $ref: "#/components/responses/problem" }
        "500": { $ref: "#/components/responses/problem" }
        "503": { $ref: "#/components/responses/problem" }

  /api/v1/site:
    post:
      tags: [Cluster]
      operationId: changeSite
      summary: Switch to this site, take over, fence or rejoin
      description: >-
        Acts on the site of the node that is called. After outcome-unknown, repeat the request to finish it.
      requestBody:
        required: true
        content:
          application/json:
            schema: { $ref: "#/components/schemas/SiteCommand" }
            examples:
              the preview of a takeover:
                value: { action: takeover, dryRun: true }
      responses:
        "200":
          description: The site has the wanted role
          content:
            application/json:
              schema: { $ref: "#/components/schemas/SiteChanged" }
        "400": { $ref: "#/components/responses/problem" }
        "401": { $ref: "#/components/responses/problem" }
        "403": { $ref: "#/components/responses/problem" }
        "408": { $ref: "#/components/responses/problem" }
        "409": { $ref: "#/components/responses/problem" }
        "413": { $ref: "#/components/responses/problem" }
        "415": { $ref: "#/components/responses/problem" }
        "421": { $ref: "#/components/responses/problem" }
        "429": { $ref: "#/components/responses/problem" }
        "500": { $ref: "#/components/responses/problem" }
        "503": { $ref: "#/components/responses/problem" }

  /api/v1/rules:
    get:
      tags: [Log]
      operationId: listRules
      summary: List the rules
      description: >-
        The holds, protections, expiry, retention and revocations of the log, and the changes that wait. A token with limited
        roles sees only the rules for its streams and for the whole log. Any node forwards this request to the primary.
      responses:
        "200":
          description: The committed rules, with the primary's settings
          content:
            application/json:
              schema: { $ref: "#/components/schemas/Rules" }
        "400": { $ref: "#/components/responses/problem" }
        "401": { $ref: "#/components/responses/problem" }
        "403": { $ref: "#/components/responses/problem" }
        "421": { $ref: "#/components/responses/problem" }
        "500": { $ref: "#/components/responses/problem" }
        "503": { $ref: "#/components/responses/problem" }
    post:
      tags: [Log]
      operationId: changeRules
      summary: Change the rules
      description: >-
        Adds or removes rules of one kind, or cancels a waiting change. A change that protects more applies once it is committed.
        One that lifts a protection or deletes more waits for replicatedlog.rules-wait. Any node forwards this request to the primary.
      requestBody:
        required: true
        content:
          application/json:
            schema: { $ref: "#/components/schemas/RulesChange" }
            examples:
              a preview of a hold:
                value: { add: ["hold acme:*"], reason: case 4711, dryRun: true }
      responses:
        "200":
          description: What has become of the change, or would in a dry run
          content:
            application/json:
              schema: { $ref: "#/components/schemas/RulesChanged" }
              examples:
                a preview of a hold:
                  value: { state: applied, rules: ["hold acme:*"], cancelled: [], deletes: { expired: 0, trimmed: 0, complete: true } }
        "400": { $ref: "#/components/responses/problem" }
        "401": { $ref: "#/components/responses/problem" }
        "403": { $ref: "#/components/responses/problem" }
        "408": { $ref: "#/components/responses/problem" }
        "409": { $ref: "#/components/responses/problem" }
        "413": { $ref: "#/components/responses/problem" }
        "415": { $ref: "#/components/responses/problem" }
        "421": { $ref: "#/components/responses/problem" }
        "429": { $ref: "#/components/responses/problem" }
        "500": { $ref: "#/components/responses/problem" }
        "503": { $ref: "#/components/responses/problem" }
        "507": { $ref: "#/components/responses/problem" }

  /api/v1/trim:
    post:
      tags: [Log]
      operationId: trim
      summary: Trim the log
      description: >-
        Deletes all entries below an offset, on the primary before it responds and on the other nodes soon after. You get 409
        unless the entries are committed, older than the rule keep, and not held. Without force, you also get it for protected
        entries, and for those that a consumer has not read. Any node forwards this request to the primary.
      requestBody:
        required: true
        content:
          application/json:
            schema: { $ref: "#/components/schemas/Trim" }
            examples:
              a hundred:
                value: { before: 100 }
      responses:
        "200":
          description: Where the log begins now, and what the trim has deleted, or would delete in a dry run
          content:
            application/json:
              schema:
                type: object
                required: [start]
                properties:
                  start:
                    type: integer
                    format: int64
                    description: The start offset of the log; higher than asked for if it was trimmed further before
                  entries:
                    type: integer
                    format: int64
                    description: The number of entries that this trim deletes
                  protect:
                    type: array
                    items: { type: string }
                    description: The protections that cover any of these entries
                  consumers:
                    type: array
                    items: { type: string }
                    description: The consumers that have not read some of these entries, or have failed entries among them
                  complete:
                    type: boolean
                    description: False if a scan ended early, so that protect and consumers are uncertain
                  recorded:
                    type: integer
                    format: int64
                    description: The offset of this trim's entry in the stream log:trims; only with the rule keep
              examples:
                a hundred:
                  value: { start: 100, entries: 100, protect: [], consumers: [], complete: true }
        "400": { $ref: "#/components/responses/problem" }
        "401": { $ref: "#/components/responses/problem" }
        "403": { $ref: "#/components/responses/problem" }
        "408": { $ref: "#/components/responses/problem" }
        "409": { $ref: "#/components/responses/problem" }
        "413": { $ref: "#/components/responses/problem" }
        "415": { $ref: "#/components/responses/problem" }
        "421": { $ref: "#/components/responses/problem" }
        "429": { $ref: "#/components/responses/problem" }
        "500": { $ref: "#/components/responses/problem" }
        "503": { $ref: "#/components/responses/problem" }
        "507": { $ref: "#/components/responses/problem" }

  /api/v1/erase:
    post:
      tags: [Log]
      operationId: erase
      summary: Erase streams or one entry
      description: >-
        Appends an erasure to the stream log:erasures, and responds once it is committed. Each node then hides the selected
        messages, and removes them from its files within minutes. Any node accepts this call and forwards it to the primary.
        An erasure that could select entries of a protected stream gets 409.
      parameters:
        - $ref: "#/components/parameters/Log-Last-Entry"
      requestBody:
        required: true
        content:
          application/json:
            schema: { $ref: "#/components/schemas/Erase" }
            examples:
              a customer:
                value: { streams: customer-17, reason: request 4711 }
      responses:
        "200":
          description: The committed erasure, or the counts from a dry run
          content:
            application/json:
              schema: { $ref: "#/components/schemas/Erasure" }
              examples:
                a customer:
                  value: { offset: 9200, timestamp: 1767225600000, before: 9200, keptFiles: [] }
        "400": { $ref: "#/components/responses/problem" }
        "401": { $ref: "#/components/responses/problem" }
        "403": { $ref: "#/components/responses/problem" }
        "408": { $ref: "#/components/responses/problem" }
        "409": { $ref: "#/components/responses/problem" }
        "410": { $ref: "#/components/responses/problem" }
        "413": { $ref: "#/components/responses/problem" }
        "415": { $ref: "#/components/responses/problem" }
        "421": { $ref: "#/components/responses/problem" }
        "429": { $ref: "#/components/responses/problem" }
        "500": { $ref: "#/components/responses/problem" }
        "503": { $ref: "#/components/responses/problem" }
        "507": { $ref: "#/components/responses/problem" }

  /api/v1/backup:
    get:
      tags: [Log]
      operationId: backUp
      summary: Take a backup
      description: >-
        Streams the committed entries from any node in the format that "restore" reads, with checksums and an end marker that
        shows the file is complete. For an incremental backup, pass an earlier file's end as "from" and append the response
        to that file. A node that cannot send everything breaks the connection.
      parameters:
        - name: from
          in: query
          description: The first offset; the start of the log if absent
          schema: { type: integer, format: int64, minimum: 0, maximum: 999999999999999999 }
          example: 17
        - name: level
          in: query
          description: >-
            linearizable: a majority confirms that the backup has all entries that were committed when the request came in (else
            503); committed: the entries that this node knows to be committed, for a node without a majority
          schema: { type: string, enum: [linearizable, committed], default: linearizable }
        - $ref: "#/components/parameters/Log-Id"
        - $ref: "#/components/parameters/logId"
        - $ref: "#/components/parameters/Log-Last-Entry"
        - $ref: "#/components/parameters/Log-Place"
      responses:
        "200":
          description: A part of a backup
          headers:
            Log-Id: { $ref: "#/components/headers/logId" }
            ETag: { $ref: "#/components/headers/tag" }
            Log-End: { $ref: "#/components/headers/end" }
            Log-Start: { $ref: "#/components/headers/start" }
          content:
            application/octet-stream:
              schema: { type: string, format: binary }
        "400": { $ref: "#/components/responses/problem" }
        "401": { $ref: "#/components/responses/problem" }
        "403": { $ref: "#/components/responses/problem" }
        "404": { $ref: "#/components/responses/problem" }
        "409": { $ref: "#/components/responses/problem" }
        "410": { $ref: "#/components/responses/problem" }
        "421": { $ref: "#/components/responses/problem" }
        "429": { $ref: "#/components/responses/problem" }
        "500": { $ref: "#/components/responses/problem" }
        "503": { $ref: "#/components/responses/problem" }

  /api/v1/backup/result:
    post:
      tags: [Log]
      operationId: reportBackup
      summary: Report what became of a backup
      description: >-
        A backup counts for the metrics and for "lastBackup" only once its client reports that it has stored it. The command
        "backup" does that itself. Send at least one of "before" and "failed".
      parameters:
        - name: before
          in: query
          description: The entries below this offset are stored
          schema: { type: integer, format: int64, minimum: 0, maximum: 999999999999999999 }
          example: 17
        - name: failed
          in: query
          description: The backup has failed, perhaps after it stored the entries
          schema: { type: string, enum: ["true"] }
        - $ref: "#/components/parameters/Log-Id"
        - $ref: "#/components/parameters/logId"
        - $ref: "#/components/parameters/Log-Place"
      responses:
        "200":
          description: The node has recorded the result
          content:
            application/json:
              schema: { type: object }
        "400": { $ref: "#/components/responses/problem" }
        "401": { $ref: "#/components/responses/problem" }
        "403": { $ref: "#/components/responses/problem" }
        "404": { $ref: "#/components/responses/problem" }
        "409": { $ref: "#/components/responses/problem" }
        "421": { $ref: "#/components/responses/problem" }
        "500": { $ref: "#/components/responses/problem" }
        "503": { $ref: "#/components/responses/problem" }

  /api/v1/ages:
    get:
      tags: [Log]
      operationId: readAges
      summary: Read the measured ages of the entries
      description: >-
        The first line has the log's id, an id that the node draws at each start, and its uptime in milliseconds. Each further line
        has an age in milliseconds and an offset: all entries below the offset are at least that old. No wall clock affects these ages.
      responses:
        "200":
          description: What this node has measured, or learned from the other members
          content:
            text/plain:
              schema: { type: string }
        "400": { $ref: "#/components/responses/problem" }
        "401": { $ref: "#/components/responses/problem" }
        "403": { $ref: "#/components/responses/problem" }
        "404": { $ref: "#/components/responses/problem" }
        "421": { $ref: "#/components/responses/problem" }
        "500": { $ref: "#/components/responses/problem" }
        "503": { $ref: "#/components/responses/problem" }

  /api/v1/history:
    get:
      tags: [Log]
      operationId: readHistory
      summary: Read the id of the log, and the logs from which it was restored
      description: Any valid token may call this. The read is linearizable.
      parameters:
        - $ref: "#/components/parameters/Log-Known"
        - $ref: "#/components/parameters/Log-Last-Entry"
      responses:
        "200":
          description: The log and its ancestors
          headers:
            Log-Id: { $ref: "#/components/headers/logId" }
            Log-Forks: { $ref: "#/components/headers/forks" }
          content:
            application/json:
              schema:
                type: object
                required: [logId, forks]
                properties:
                  logId: { type: string, format: uuid }
                  forks: { $ref: "#/components/schemas/Forks" }
        "400": { $ref: "#/components/responses/problem" }
        "401": { $ref: "#/components/responses/problem" }
        "403": { $ref: "#/components/responses/problem" }
        "409": { $ref: "#/components/responses/problem" }
        "421": { $ref: "#/components/responses/problem" }
        "500": { $ref: "#/components/responses/problem" }
        "503": { $ref: "#/components/responses/problem" }

components:

  securitySchemes:
    token:
      type: http
      scheme: bearer
      bearerFormat: JWT
      description: >-
        Required where CLIENT_AUTHENTICATION=jwt, with the role log-reader, log-writer, log-backup, log-eraser, log-trimmer or log-admin, or with
        roles that name their streams, such as log-writer:order-*, log-reader:payments, log-eraser:customer-* and log-consumer:billing.
        The token may also be the password of Basic authentication

  parameters:
    consumer:
      name: name
      in: path
      required: true
      description: "The name of the consumer. The names . and .. need the prefix consumer:"
      schema: { type: string }
      example: billing
    w:
      name: w
      in: query
      description: >-
        The write concern, or how many nodes must store the messages: a number, majority (the default) or all. For a JSON
        append, put it in the body
      schema: { type: string }
      example: majority
    split:
      name: split
      in: query
      description: "lines: each line of a text is an entry"
      schema: { type: string, enum: [lines] }
    invalid:
      name: invalid
      in: query
      description: >-
        keep: stores a broken event as text, and an oversized one of a batch in pieces. The default is the node's
        replicatedlog.ingest-invalid, which is keep unless you set it
      schema: { type: string, enum: [refuse, keep] }
    timeout:
      name: timeout
      in: query
      description: Ignored; Kubernetes sends it
      schema: { type: string }
    timeoutMs:
      name: timeoutMs
      in: query
      description: >-
        How long to wait for w nodes, in milliseconds. The node's limit is both the default and the maximum. For a JSON
        append, put it in the body
      schema: { type: integer, minimum: 0 }
      example: 3000
    redirect:
      name: redirect
      in: query
      description: "true: a node that is not the primary redirects to it instead of forwarding the request"
      schema: { type: boolean, default: false }
    Idempotency-Key:
      name: Idempotency-Key
      in: header
      description: Makes retries safe, because appends with the same key are deduplicated. Use a new random key for each append
      schema: { type: string, maxLength: 200 }
      example: 5b1c0e9e-8a54-4a5e-9d0c-3f1d6f7f0a77
    Idempotency-Since:
      name: Idempotency-Since
      in: header
      description: >-
        When you retry, send the committed offset you knew before first using this Idempotency-Key. If the key may have been
        forgotten since then, nothing is stored (409)
      schema: { type: integer, format: int64, minimum: 0 }
      example: 17
    Log-Id:
      name: Log-Id
      in: header
      description: The Log-Id of an earlier response. If the log was restored or replaced since, the request is rejected (409)
      schema: { type: string, format: uuid }
    Log-Place:
      name: Log-Place
      in: header
      description: >-
        OFFSET/LOG-ID, where you have read that log below the offset, optionally after its Log-Forks and a comma. It takes the place of
        Log-Id, and a restored log accepts it unless it has lost some of those entries (409, with lostFrom and lostBefore). A log
        from which yours was restored answers 421
      schema: { type: string }
    Log-Known:
      name: Log-Known
      in: header
      description: >-
        The id of the log that you use, for every route that needs a role. A log that is neither this one nor restored from it
        answers 421, and does nothing
      schema: { type: string, format: uuid }
    Log-Last-Entry:
      name: Log-Last-Entry
      in: header
      description: >-
        The highest Log-Last-Entry you have received, or start. If the log has lost that entry, as after a snapshot rollback,
        you get 409. Server-sent events instead send a cut, and report the next value in the lastEntry field of
        position events
      schema: { type: string }
    logId:
      name: logId
      in: query
      description: The same as Log-Id, for libraries that cannot send headers
      schema: { type: string, format: uuid }
    prefix:
      name: prefix
      in: query
      description: >-
        Only the committed entries of all streams whose names start with this text. Offsets have gaps, and a page can
        be empty before the end
      schema: { type: string }
    messagesFrom:
      name: from
      in: query
      description: The first offset; by default the start of the log
      schema: { type: integer, format: int64, minimum: 0 }
    messagesLimit:
      name: limit
      in: query
      description: The maximum number of messages to return; by default all
      schema: { type: integer, format: int64, minimum: 1 }
    # A number or a word. The schema names no type, because generators cannot send a parameter that has two.
    entriesFrom:
      name: from
      in: query
      description: "The first offset, by default the start of the log; end: entries from now on"
      schema: { x-number: integer, x-words: [end] }
      example: 17
    entriesLimit:
      name: limit
      in: query
      description: >-
        The maximum number of entries; by default 1000 for JSON, and unlimited for NDJSON. A JSON page ends early at 16 MiB
        of messages
      schema: { type: integer, format: int64, minimum: 1 }
      example: 100
    messagesLevel:
      name: level
      in: query
      description: As for /api/v1/entries, but the default is local
      schema: { $ref: "#/components/schemas/level" }
    entriesLevel:
      name: level
      in: query
      description: >-
        local: entries that this node holds; committed, the default: entries that a majority holds, as far as this node knows;
        linearizable: all that were committed when the read came in (not for server-sent events)
      schema: { $ref: "#/components/schemas/level" }
    waitMs:
      name: waitMs
      in: query
      description: >-
        How long to wait for an entry at or after from, in milliseconds; a minute at most, unless configured otherwise
      schema: { type: integer, minimum: 0, default: 0 }
      example: 30000
    since:
      name: since
      in: query
      description: Only entries that were appended at or after this time (RFC 3339)
      schema: { type: string, format: date-time }
    until:
      name: until
      in: query
      description: Only entries that were appended before this time (RFC 3339); not for server-sent events, and not with waitMs
      schema: { type: string, format: date-time }
    as:
      name: as
      in: query
      description: >-
        json: a message that is a JSON object or array comes as data instead of message. csv: all entries up to the current
        end, as text/csv for a spreadsheet; not for server-sent events, HEAD or order=newest
      schema: { type: string, enum: [json, csv] }
    limitBytes:
      name: limitBytes
      in: query
      description: Ends a forward JSON page with the message that reaches this total size
      schema: { type: integer, format: int32, minimum: 1, maximum: 16777216 }
    before:
      name: before
      in: query
      description: Only entries below this offset; not for server-sent events, and not with waitMs
      schema: { type: integer, format: int64, minimum: 0 }
    where:
      name: where
      in: query
      description: >-
        Only entries whose JSON has a given value at a path, such as type=refunded or customer.id=17. Numbers are compared by
        value, and all conditions must match. A filter returns only committed entries, and a page can be empty even though
        more follow
      schema: { type: array, maxItems: 16, items: { type: string } }
    contains:
      name: contains
      in: query
      description: Only entries whose message contains all these strings, even in JSON-escaped form
      schema: { type: array, maxItems: 16, items: { type: string, minLength: 1 } }
    by:
      name: by
      in: query
      description: Only entries of this writer
      schema: { type: string, minLength: 1 }
    case:
      name: case
      in: query
      description: "ignore: makes where and contains case-insensitive"
      schema: { type: string, enum: [ignore] }
    positions:
      name: positions
      in: query
      description: "hide: a filter that leaves out the streams consumer:NAME"
      schema: { type: string, enum: [hide] }
    field:
      name: field
      in: query
      description: With as=csv, a column for each of these paths, in place of the message
      schema: { type: array, maxItems: 100, items: { type: string } }
    zone:
      name: zone
      in: query
      description: With as=csv, the time zone of the column time, such as Europe/Berlin; UTC by default
      schema: { type: string }
    decimal:
      name: decimal
      in: query
      description: "With as=csv, comma: numbers have a decimal comma, and semicolons separate the cells"
      schema: { type: string, enum: [comma] }
    erased:
      name: erased
      in: query
      description: "show: includes erased entries of a stream or prefix with empty messages, as a read of the whole log does"
      schema: { type: string, enum: [show] }
    erasures:
      name: erasures
      in: query
      description: >-
        show: the erasures that select entries of the stream or the prefix come in order with the entries, without their
        reasons. Cannot be combined with from=last or order=newest
      schema: { type: string, enum: [show] }
    order:
      name: order
      in: query
      description: >-
        newest: returns JSON pages backwards, with from as the highest offset. While more is true, pass next as from. Cannot
        be combined with waitMs
      schema: { type: string, enum: [oldest, newest] }
    Last-Event-ID:
      name: Last-Event-ID
      in: header
      description: "For server-sent events: the id of the last event received, or an offset; the stream resumes after it, and from is ignored"
      schema: { type: string }
      example: "17"
    lastEventId:
      name: lastEventId
      in: query
      description: The same as Last-Event-ID, for libraries that cannot send headers
      schema: { type: string }
    stream:
      name: name
      in: path
      required: true
      description: "1 to 200 of the characters A-Z a-z 0-9 - _ . ~ :"
      schema: { type: string, pattern: "^[A-Za-z0-9_.~:-]{1,200}$" }
      example: order-17
    streamFrom:
      name: from
      in: query
      description: "The first offset, by default that of the first entry that is not trimmed; last: only the newest entry, or events from it on; end: entries from now on"
      schema: { x-number: integer, x-words: [end, last] }
      example: 17
    streamLevel:
      name: level
      in: query
      description: "committed, the default, or linearizable: all that were committed when the request came in"
      schema: { type: string, enum: [committed, linearizable], default: committed }

  headers:
    lastEntry:
      description: >-
        The offset and epoch of the last committed entry that a forward read passes, such as 17@1798700000000; absent if
        there is none
      schema: { type: string }
    logId:
      description: The id of the log, which changes with a restore; absent while the node does not know it
      schema: { type: string, format: uuid }
    forks:
      description: >-
        Only in a restored log, on every route that needs a role: OFFSET/LOG-ID for each ancestor, the oldest first, with commas
      schema: { type: string }
    erased:
      description: Present if the response omits, or may omit, erased entries of the stream or prefix
      schema: { type: boolean }
    trimmed:
      description: Present if a read without from lacks the first entries of the stream, or may lack them
      schema: { type: boolean }
    start:
      description: The start offset of this node's log
      schema: { type: integer, format: int64 }
    end:
      description: The end offset of this read
      schema: { type: integer, format: int64 }
    tag:
      description: The end offset, ready to send as If-Match with an append
      schema: { type: string, examples: ['"42"'] }
    appended:
      description: Where to check how many nodes have stored the entry, or the last entry of a batch
      schema: { type: string, examples: [/api/v1/entries/17] }

  responses:
    appended:
      description: w nodes hold the messages
      headers:
        Log-Id: { $ref: "#/components/headers/logId" }
      content:
        application/json:
          schema: { $ref: "#/components/schemas/AppendAnswer" }
          examples:
            one message:
              value: { offset: 17, timestamp: 1767225600000, w: 2, acks: 2 }
            several messages:
              value: { offset: 17, timestamp: 1767225600000, count: 2, w: 2, acks: 2 }
    timedOut:
      description: >-
        The messages are in the log, but the timeout expired before w nodes held them. Replication continues; do not send
        them again
      headers:
        Location: { $ref: "#/components/headers/appended" }
        Log-Id: { $ref: "#/components/headers/logId" }
      content:
        application/json:
          schema: { $ref: "#/components/schemas/AppendAnswer" }
          examples:
            time ran out:
              value: { offset: 17, timestamp: 1767225600000, w: 3, acks: 2, satisfied: false }
            time ran out for several:
              value: { offset: 17, timestamp: 1767225600000, count: 2, w: 3, acks: 2, satisfied: false }
    redirected:
      description: "With redirect=true: another node is the primary"
      headers:
        Location:
          description: The same path and query on the primary
          schema: { type: string, format: uri }
    node:
      description: The node's new state. 202 means that a majority has not stored the change yet, so a failover may undo it
      content:
        application/json:
          schema: { $ref: "#/components/schemas/NodeState" }
          examples:
            a fourth node:
              value:
                url: "http://node4:8080"
                state: learner
                done: true
                members: ["http://node1:8080", "http://node2:8080", "http://node3:8080"]
                learners: ["http://node4:8080"]
    otlpFailure:
      description: An error, as a google.rpc.Status in the request's encoding. Retry only after 503
      content:
        application/json:
          schema: { type: object }
        application/x-protobuf:
          schema: { type: string, format: binary }
    problem:
      description: >-
        An error, as a problem document (RFC 9457). Match on type in your code; detail tells you what to do, and appended
        whether anything may have been stored
      headers:
        Retry-After:
          description: In seconds; with 429 and 503, unless the outcome is unknown
          schema: { type: integer, examples: [1] }
        WWW-Authenticate:
          description: With 401
          schema: { type: string, examples: [Bearer] }
        Allow:
          description: "With 405: the methods of the path"
          schema: { type: string }
        Accept-Encoding:
          description: "With 415, for a body with another Content-Encoding"
          schema: { type: string, examples: [gzip] }
      content:
        application/problem+json:
          schema: { $ref: "#/components/schemas/Problem" }
          examples:
            end moved:
              value:
                type: urn:replicated-log:problem:end-moved
                title: The log or the stream has a different end offset
                status: 412
                detail: The log ends at 43, not at 42; read what was appended, and decide again
                appended: "no"
                end: 43
            write concern:
              value:
                type: urn:replicated-log:problem:invalid-write-concern
                title: The write concern w is invalid
                status: 400
                detail: '"w" must be a whole number from 1 to 3 (the members), "majority" or "all"'
                appended: "no"

  schemas:
    ConsumerList:
      type: object
      description: A page of consumers
      required: [consumers]
      properties:
        consumers:
          type: array
          items: { $ref: "#/components/schemas/ConsumerState" }
          description: Sorted by name
        next: { type: string, description: "Only if further consumers follow" }
    ConsumerState: # a generated client in Java cannot have a class Consumer
      type: object
      description: A consumer, as of its newest position. One with an invalid position has only name, problems and invalid
      required: [name, problems]
      properties:
        name: { type: string, description: "The consumer's name" }
        problems:
          type: array
          items: { type: string }
          description: Problems that need your attention, if any. The wording may change
        invalid: { type: string, description: "Why the newest entry of consumer:NAME is not a valid position" }
        failing:
          type: array
          items: { $ref: "#/components/schemas/ConsumerEntry" }
          description: "Up to ten entries that the owner is failing on, the oldest first"
        failed: { type: integer, format: int64, description: "The number of dead letters that are neither retried nor dismissed" }
        retrying: { type: boolean, description: "True until an instance has finished a retry" }
        mayHaveLost: { type: boolean, description: "True if a trim may have removed unhandled entries, or an inbox has found a loss after a restore" }
        waiting: { type: string, description: "Why the handler is unavailable" }
        unread: { $ref: "#/components/schemas/UnreadEntries" }
        streams: { type: string, description: "What the consumer reads" }
        position: { type: integer, format: int64, description: "The entries below this offset are handled or dead-lettered" }
        generation: { type: integer, format: int64, description: "Rises with each rewind" }
        storedAt: { type: integer, format: int64, description: "The time of the position, in milliseconds since 1970" }
        owner: { type: string, description: "The active instance" }
        failedEntries:
          type: array
          items: { $ref: "#/components/schemas/ConsumerEntry" }
          description: "Only for one consumer: a page of its failed entries, the oldest record first"
        next: { type: integer, format: int64, description: "Only if further failed entries follow" }
        end: { type: integer, format: int64, description: "Only for one consumer: the response counts the records below this offset" }
    ConsumerEntry:
      type: object
      description: An unread, failing or failed entry
      properties:
        offset: { type: integer, format: int64, description: "The entry's offset; absent if the record names none" }
        stream: { type: string, description: "The entry's offset" }
        timestamp: { type: integer, format: int64, description: "The time of an unread entry, or of a failed entry's record" }
        attempts: { type: integer, format: int64, description: "The failed attempts; 0 if the handler is unavailable for the entry" }
        error: { type: string, description: "The last error, if you can read failed:NAME. For a failing entry, absent until the instance reports it to this primary" }
        retrying: { type: boolean, description: "True if a retry is to deliver this failed entry" }
        record: { type: integer, format: int64, description: "The offset of the record in failed:NAME" }
    UnreadEntries:
      type: object
      description: The consumer's lag, or entries not yet recorded as handled. Absent if your token cannot read its streams
      required: [count, complete]
      properties:
        count: { type: integer, format: int64, description: "Counted up to about 10,000" }
        complete: { type: boolean, description: "False if there may be more" }
        oldest: { $ref: "#/components/schemas/ConsumerEntry" }
    SetAside:
      type: object
      description: The entry to dead-letter
      additionalProperties: false
      required: [offset]
      properties:
        offset: { type: integer, format: int64, minimum: 0, description: "The entry's offset" }
    Retry:
      type: object
      description: Some failed entries, or all
      additionalProperties: false
      properties:
        offsets:
          type: array
          items: { type: integer, format: int64, minimum: 0 }
          minItems: 1
          maxItems: 500
          description: The offsets of failed entries. Without this field, all of them
    Dismiss:
      type: object
      description: Some failed entries, or all
      additionalProperties: false
      properties:
        offsets:
          type: array
          items: { type: integer, format: int64, minimum: 0 }
          minItems: 1
          maxItems: 500
          description: The offsets of failed entries. Without this field, all of them
        before: { type: integer, format: int64, description: "Instead of offsets: all whose records are below this offset, such as the end field of a consumer" }
    Rewind:
      type: object
      description: The new position. Give one of to, since or restore
      additionalProperties: false
      properties:
        to:
          description: The next offset to handle, start or end
          oneOf:
            - { type: integer, format: int64, minimum: 0 }
            - { type: string, enum: [start, end] }
        since: { type: string, format: date-time, description: Handle the entries from this time on }
        restore:
          type: integer
          format: int64
          minimum: 0
          description: Return to the position that is stored at this offset, with its failed entries. Cannot be combined with streams
        streams: { type: string, description: "What the consumer reads from now on: a stream, or a prefix and *" }
        force: { type: boolean, description: "Rewind to start or a time even if the log has trimmed entries from there on. Otherwise you get 409" }
        dryRun: { type: boolean, description: "Change nothing" }
    ConsumerChange:
      type: object
      description: The result of dead-lettering, retrying or dismissing entries
      required: [entries, mayHaveLost]
      properties:
        entries: { type: integer, format: int64, description: "The number of affected entries" }
        mayHaveLost: { type: boolean, description: "True if the position records a loss, such as of trimmed records" }
        failingInstead:
          type: integer
          format: int64
          description: If the entry you dead-lettered was not failing, the offset of the oldest entry that is
    ConsumerMove:
      type: object
      description: The position after a rewind; a deletion has only before
      properties:
        streams: { type: string, description: "What the consumer reads" }
        position: { type: integer, format: int64, description: "The next offset to handle" }
        generation: { type: integer, format: int64, description: "Rises with each rewind" }
        before: { $ref: "#/components/schemas/ConsumerPlace" }
        passed: { $ref: "#/components/schemas/UnreadEntries" }
    ConsumerPlace:
      type: object
      description: The position that was replaced
      required: [streams, position, generation]
      properties:
        streams: { type: string, description: "What the consumer reads" }
        position: { type: integer, format: int64, description: "The next offset to handle" }
        generation: { type: integer, format: int64, description: "Rises with each rewind" }
        restore: { type: integer, format: int64, description: "The offset at which it is stored; a rewind with this value returns to it" }
        mirror: { type: boolean, description: "True for the report of a mirror, which has no restore" }
    HandlerErrors:
      type: object
      description: Up to ten errors, by the offsets of their entries. The primary keeps 1,000 characters of each
      additionalProperties: { type: string }
    ErrorsTaken:
      type: object
      description: The response to a report of errors
      required: [entries]
      properties:
        entries: { type: integer, format: int64, description: "The number of errors in the report" }

    level:
      type: string
      enum: [local, committed, linearizable]
      default: local

    Append:
      type: object
      description: One of message, data, messages and entries
      properties:
        message:
          type: string
          description: Any text; stored unchanged
          examples: [hello]
        data:
          description: Any JSON value; its text, without whitespace, is the message
          examples: [{ total: 1250 }]
        messages:
          type: array
          items: { type: string }
          description: Several messages, stored atomically at consecutive offsets
        stream:
          type: string
          description: The stream that message, data or messages belong to
          examples: [order-17]
        entries:
          type: array
          description: Messages for several streams, stored atomically in this order
          items:
            type: object
            properties:
              stream: { type: string, examples: [order-17] }
              message: { type: string, examples: [paid] }
              data: { description: Any JSON value in place of message }
              messages: { type: array, items: { type: string } }
        expect:
          type: object
          description: >-
            For each stream, the next offset of an earlier read: nothing is stored if one of the streams has an entry at or after it
            (412). null expects an empty stream
          additionalProperties: { type: [integer, "null"], format: int64 }
          examples: [{ order-17: 5130, stock-3: null }]
        w:
          oneOf:
            - { type: integer, format: int32, minimum: 1 }
            - { type: string, enum: [majority, all] }
          description: >-
            The write concern, or how many nodes, including the primary, must store the messages before you get a response.
            Use 1 to the number of members, "majority" (the default) or "all"
          examples: [2, majority, all]
        timeoutMs:
          type: integer
          format: int32
          minimum: 0
          description: >-
            How long to wait for w nodes, in milliseconds. The node's limit (an hour, unless configured otherwise) is both
            the default and the maximum
          examples: [3000]

    AppendAnswer:
      type: object
      description: The offset of the message, and the number of nodes that hold it
      required: [offset, timestamp, w, acks]
      properties:
        offset:
          type: integer
          format: int64
          description: The offset of the entry, or of the first entry in a batch
          examples: [17]
        timestamp:
          type: integer
          format: int64
          description: >-
            When the primary accepted the entries, in milliseconds since 1970-01-01 UTC. A deduplicated retry returns the
            original time
          examples: [1767225600000]
        count:
          type: integer
          format: int32
          description: The number of messages; absent unless the request had a list of messages
        w:
          type: integer
          format: int32
          description: How many nodes were required, the primary included
          examples: [2]
        acks:
          type: integer
          format: int32
          description: How many nodes had stored the messages at the time of the response; 0 if not even the primary had
          examples: [2]
        satisfied:
          type: boolean
          description: false if the timeout expired before w nodes held the messages; absent otherwise

    IndependentAppend:
      allOf:
        - $ref: "#/components/schemas/Append"
        - type: object
          properties:
            key: { type: string, description: "Equivalent to the Idempotency-Key header" }
            since: { type: integer, format: int64, description: "Equivalent to the Idempotency-Since header" }
            expectEnd: { type: integer, format: int64, description: "Equivalent to the If-Match header" }
            logId: { type: string, description: "Equivalent to the Log-Id header" }

    Outcome:
      description: An append is stored if its outcome has an offset
      oneOf:
        - $ref: "#/components/schemas/AppendAnswer"
        - $ref: "#/components/schemas/Problem"

    Ingested:
      type: object
      description: The same fields as an append response, or only count if the body contained no events
      required: [count]
      properties:
        offset: { type: integer, format: int64, description: The offset of the first event, examples: [17] }
        timestamp: { type: integer, format: int64 }
        count: { type: integer, format: int32, description: "The number of entries: one for each event, or for each of its pieces", examples: [1] }
        w: { type: integer, format: int32 }
        acks: { type: integer, format: int32 }
        keptAsText: { type: integer, format: int32, description: "With invalid=keep: the events that are not valid JSON" }
        shortened: { type: integer, format: int32, description: "With invalid=keep: the events that exceeded the limit of a message, and were stored in pieces" }

    Messages:
      type: object
      required: [messages]
      properties:
        messages:
          type: array
          items: { type: string }
        next:
          type: integer
          format: int64
          description: Offset to continue from; absent without from and limit

    Entry:
      type: object
      required: [offset, epoch, timestamp]
      x-required-by-default: [message]
      properties:
        offset:
          type: integer
          format: int64
          examples: [17]
        epoch:
          type: integer
          format: int64
          description: The epoch of the primary that wrote the entry
          examples: [1]
        timestamp:
          type: integer
          format: int64
          description: When the primary accepted the entry, in milliseconds since 1970-01-01 UTC
          examples: [1767225600000]
        message:
          type: string
          description: Always present, unless the entry has data
          examples: [hello]
        data:
          description: With as=json, the message if it is a JSON object or array
        stream:
          type: string
          description: The name of the stream that the entry belongs to; absent if it has none
          examples: [order-17]
        by:
          type: string
          description: The name in the token of the client that appended the entry; absent if it was not recorded
          examples: [orders]
        erased:
          type: boolean
          description: True if the entry's message, key and writer were erased; absent otherwise
        erasure:
          type: boolean
          description: True if the message selects entries to erase; absent otherwise
        acks:
          type: integer
          format: int32
          description: How many nodes hold the entry; only from the primary, for a single entry
          examples: [3]

    Erase:
      type: object
      description: Has either streams or offset
      properties:
        streams:
          type: string
          description: A stream name, or a prefix followed by *
        until:
          type: string
          format: date-time
          description: With streams, only entries from before this time; not in the future
        before:
          type: integer
          format: int64
          description: With streams, only entries below this offset, which is committed; not with until
        logId:
          type: string
          description: The Log-Id of the log that the offsets belong to; another log rejects the erasure
        offset:
          type: integer
          format: int64
          description: One committed entry
        reason:
          type: string
          description: Up to 1,000 bytes. It stays in the log, and cannot be erased
        trimmed:
          type: boolean
          description: >-
            Records the erasure even if a trim or restore has removed the messages, so that archives apply it. Cannot be
            combined with until
        dryRun:
          type: boolean
          description: Checks the erasure and counts its messages, but erases nothing

    Erasure:
      type: object
      description: A dry run has only messages, streams, copies and complete; an erasure has only the other fields
      x-required-by-default: [offset, timestamp, before, keptFiles]
      properties:
        messages:
          type: integer
          format: int64
          description: The number of messages that would be erased
        streams:
          type: integer
          format: int64
          description: The number of their streams
        copies:
          type: integer
          format: int64
          description: The number of records in the streams failed:NAME that would go with them
        complete:
          type: boolean
          description: False if the count ended after 4 s, so that there may be more
        offset:
          type: integer
          format: int64
          description: The offset of the erasure itself
        timestamp:
          type: integer
          format: int64
          description: The time of the erasure, in milliseconds since 1970-01-01 UTC
        before:
          type: integer
          format: int64
          description: Only entries below this offset are erased
        keptFiles:
          type: array
          items: { type: string }
          description: >-
            Files on the primary that contain entries that a failover or a repair removed. /api/v1/cluster lists them for
            each node
        erased:
          type: object
          description: The counts of a dry run just before this erasure; that count ends after 1 s
          required: [messages, streams, copies, complete]
          properties:
            messages: { type: integer, format: int64, description: The number of erased messages }
            streams: { type: integer, format: int64, description: The number of their streams }
            copies: { type: integer, format: int64, description: The number of erased records in the streams failed:NAME }
            complete: { type: boolean, description: False if there may be more }

    Streams:
      type: object
      required: [streams]
      properties:
        streams:
          type: array
          items:
            type: object
            required: [name, first, last]
            properties:
              name: { type: string, examples: [order-17] }
              first: { type: integer, format: int64, description: The offset of its first entry, examples: [4002] }
              last: { type: integer, format: int64, description: The offset of its last entry, examples: [4711] }
        next:
          type: string
          description: The last name; pass it as after to get the next page. Absent if the list is empty
          examples: [order-17]

    StreamEntries:
      type: object
      required: [entries, next, start, committed]
      properties:
        entries:
          type: array
          items: { $ref: "#/components/schemas/Entry" }
        next:
          type: integer
          format: int64
          description: Offset to continue from. All entries of the stream below it have been read
          examples: [5130]
        start:
          type: integer
          format: int64
          description: The start offset of this node's log
          examples: [0]
        committed:
          type: integer
          format: int64
          description: A majority has stored everything below this offset, as far as this node knows
          examples: [5130]
        trimmed:
          type: boolean
          description: True if a read without from lacks the first entries of the stream, or may lack them; absent otherwise
        erased:
          type: boolean
          description: True if erased entries are left out; absent otherwise
        more:
          type: boolean
          description: Only with order=newest; true if older entries may follow

    Entries:
      type: object
      required: [entries, next, start, end, committed]
      properties:
        entries:
          type: array
          items: { $ref: "#/components/schemas/Entry" }
        next:
          type: integer
          format: int64
          description: Offset to continue from
          examples: [18]
        start:
          type: integer
          format: int64
          description: The start offset of this node's log; earlier entries have been trimmed
          examples: [0]
        end:
          type: integer
          format: int64
          description: The end offset at the requested level
          examples: [18]
        committed:
          type: integer
          format: int64
          description: A majority holds everything below this offset, as far as this node knows
          examples: [18]
        erased:
          type: boolean
          description: With a prefix, true if erased entries are left out; absent otherwise
        trimmed:
          type: boolean
          description: With order=newest, true if older entries were trimmed; absent otherwise
        more:
          type: boolean
          description: Only with order=newest; true if older entries may follow

    Primary:
      type: object
      description: The cluster as the primary knows it
      required: [role, url, nodeId, mode, epoch, leadership, start, end, committed, nodes, members, learners, membersChanging, membership, quorum, waitingAppends, storage, secondaries]
      properties:
        role:
          type: string
          enum: [PRIMARY]
        url:
          type: string
          format: uri
        nodeId:
          type: string
          format: uuid
          description: The id of this node's storage
        version:
          type: string
          description: The release that this node runs
        mode:
          type: string
          enum: [READ_WRITE, READ_ONLY]
        readOnlyReason:
          type: string
          description: Why appends are rejected; absent while they are accepted
        logId:
          type: string
          format: uuid
          description: Absent until the log is created
        forks: { $ref: "#/components/schemas/Forks" }
        epoch:
          type: integer
          format: int64
          description: The current epoch, or the previous one during recovery
          examples: [1]
        primary:
          type: string
          format: uri
          description: This node; absent until its epoch is established
        primarySince:
          type: string
          format: date-time
          description: When this node first knew of the current epoch; absent while there is no primary
        leadership:
          type: array
          maxItems: 20
          description: Recent leadership changes since this node started, newest first
          items: { $ref: "#/components/schemas/LeadershipChange" }
        start:
          type: integer
          format: int64
          description: The start offset of this node's log; earlier entries have been trimmed
          examples: [0]
        end:
          type: integer
          format: int64
          description: The offset of the next entry
          examples: [18]
        committed:
          type: integer
          format: int64
          description: A majority holds everything below this offset
          examples: [18]
        nodes:
          type: integer
          format: int32
          description: The number of members
          examples: [3]
        members:
          type: array
          items: { type: string, format: uri }
          description: The members of the log
        learners:
          type: array
          items: { type: string, format: uri }
          description: Nodes that are catching up, and do not count as members yet
        membersChanging:
          type: boolean
          description: True until a majority has stored the last membership change
        membership:
          type: array
          maxItems: 20
          description: Recent membership changes since this node started, newest first
          items: { $ref: "#/components/schemas/MemberChange" }
        quorum: { $ref: "#/components/schemas/Quorum" }
        waitingAppends:
          type: integer
          format: int32
          description: The number of appends that wait for their write concern
          examples: [0]
        stalledSeconds:
          type: integer
          format: int64
          description: The time for which entries have waited without any progress towards a commit; absent for the first seconds
        indexFails:
          type: boolean
          description: Present while an index fails, so that appends with a key or a condition are rejected, or soon will be
        storage: { $ref: "#/components/schemas/Storage" }
        protect:
          type: array
          items: { type: string }
          description: The names and prefixes of the protected streams; at most 100
        expire:
          type: array
          items: { type: string }
          description: The expiry rules in effect, each as STREAMS=AGE; at most 100
        rulesFiltered:
          type: boolean
          description: Present if all roles of the token are limited. Then protect and expire list only the rules that cover any of its streams
        retention: { $ref: "#/components/schemas/Retention" }
        keep:
          type: string
          description: The minimum age of entries, such as 90d or forever; absent without one
        rules: { $ref: "#/components/schemas/RulesSummary" }
        createLog:
          type: boolean
          description: False if this node never bootstraps an empty log
        site: { $ref: "#/components/schemas/Site" }
        mayBeLost:
          type: string
          description: What the primary's last startup may have lost, and why; absent if nothing
        secondaries:
          type: array
          items: { $ref: "#/components/schemas/SecondaryOfPrimary" }
        slowNodes:
          type: array
          items: { $ref: "#/components/schemas/SlowNode" }
          description: The members that stay far slower than the others, the primary included; absent for none
        caller: { $ref: "#/components/schemas/Caller" }

    Forks:
      type: array
      description: The logs from which this one was restored, the oldest first. It has the entries of each one below its offset
      items:
        type: object
        required: [logId, offset]
        properties:
          logId: { type: string, format: uuid }
          offset: { type: integer, format: int64, minimum: 0 }

    LeadershipChange:
      type: object
      description: A change of the primary, as this node learned of it
      required: [at, epoch]
      properties:
        at:
          type: string
          format: date-time
          description: When this node learned of it, by its own clock
        epoch:
          type: integer
          format: int64
          description: The epoch that began; if none began, the highest epoch that this node knew
          examples: [1]
        primary:
          type: string
          format: uri
          description: The new primary; absent if there was none

    MemberChange:
      type: object
      description: A node became a learner or a member, or was removed, as this node learned of it
      required: [at, url, state]
      properties:
        at:
          type: string
          format: date-time
          description: When this node learned of it, by its own clock
        url:
          type: string
          format: uri
        state: { $ref: "#/components/schemas/State" }

    State:
      type: string
      enum: [learner, member, removed]
      description: A learner is catching up, and does not count as a member yet

    SlowNode:
      type: object
      description: A member that stays far slower than a majority of the others
      required: [url, cause, ms, usualMs]
      properties:
        url:
          type: string
          format: uri
        cause:
          type: string
          description: "What is slow: its fsyncs (disk), its round trips (network), or its timers (process)"
          enum: [disk, network, process]
        ms:
          type: integer
          format: int64
          description: The time that this node has taken for most of the last ten seconds
          examples: [200]
        usualMs:
          type: integer
          format: int64
          description: The time in which a majority of the others does the same
          examples: [2]

    SecondaryOfPrimary:
      type: object
      description: One secondary as the primary knows it
      required: [url, state, health, acknowledged, lag, lane, failedCalls]
      properties:
        url:
          type: string
          format: uri
        nodeId:
          type: string
          format: uuid
          description: The id of its storage; absent until it has responded
        state: { $ref: "#/components/schemas/State" }
        health:
          type: string
          enum: [HEALTHY, SUSPECTED, UNHEALTHY]
        acknowledged:
          type: integer
          format: int64
          description: The secondary holds everything below this offset; 0 until it has answered this primary
          examples: [18]
        lag:
          type: integer
          format: int64
          description: The number of entries that the secondary has not acknowledged
          examples: [0]
        remainingSeconds:
          type: integer
          format: int64
          description: Estimated time until the secondary has caught up; absent if that is short or unknown
          examples: [40]
        lane:
          type: string
          description: The state of replication to this secondary
          enum: [CAUGHT_UP, SENDING, BACKING_OFF, STOPPED]
        failedCalls:
          type: integer
          format: int32
          description: The number of calls that failed in a row
          examples: [0]
        lastError:
          type: string
          description: Why the last heartbeat or call failed; absent after both have succeeded
        unhealthySince:
          type: string
          format: date-time
          description: When the node began to miss the heartbeats of this primary; absent while it responds
        otherRules:
          type: array
          items: { type: string }
          description: "The kinds of rules in which the node differs from the primary: protect, expire, retention, keep, create-log, revoked, keys. Absent for none"
        diverged: { type: boolean, description: Present if the node keeps committed entries that the primary lacks }

    Secondary:
      type: object
      description: The status of a secondary or election candidate, as it reports it
      required: [role, url, nodeId, leadership, members, start, end, committed, heldBack, storage]
      properties:
        role:
          type: string
          enum: [SECONDARY, CANDIDATE]
        url:
          type: string
          format: uri
        nodeId:
          type: string
          format: uuid
          description: The id of this node's storage
        version:
          type: string
          description: The release that this node runs
        mode:
          type: string
          enum: [READ_WRITE, READ_ONLY]
          description: Absent while this node is in contact with the primary, whose mode applies
        readOnlyReason:
          type: string
          description: Why appends are rejected; absent while this node is in contact with the primary
        primary:
          type: string
          format: uri
          description: The primary that this node is in contact with, if any
        primarySince:
          type: string
          format: date-time
          description: When this node first knew of the current epoch; absent while there is no primary
        leadership:
          type: array
          maxItems: 20
          description: Recent leadership changes since this node started, newest first
          items: { $ref: "#/components/schemas/LeadershipChange" }
        members:
          type: array
          items: { type: string, format: uri }
          description: The members known to this node; initially the configured ones
        learners:
          type: array
          items: { type: string, format: uri }
          description: Nodes that are catching up, and do not count as members yet
        state: { $ref: "#/components/schemas/State" }
        membership:
          type: array
          maxItems: 20
          description: Recent membership changes since this node started, newest first
          items: { $ref: "#/components/schemas/MemberChange" }
        secondsSinceCall:
          type: integer
          format: int64
          description: Time since the primary's last call; absent if it has not called since this node started
          examples: [0]
        logId:
          type: string
          format: uuid
          description: The log that this node follows; absent until a primary has called
        forks: { $ref: "#/components/schemas/Forks" }
        epoch:
          type: integer
          format: int64
          description: The epoch that this node follows; absent until a primary has called
          examples: [1]
        start:
          type: integer
          format: int64
          description: The start offset of this node's log; earlier entries have been trimmed
          examples: [0]
        end:
          type: integer
          format: int64
          description: This node holds everything below this offset
          examples: [18]
        lag:
          type: integer
          format: int64
          description: >-
            The number of entries that this node lacked at the primary's last call; absent if it has not called since
            this node started
          examples: [0]
        committed:
          type: integer
          format: int64
          description: A majority holds everything below this offset, as of the primary's last call
          examples: [18]
        heldBack:
          type: integer
          format: int32
          description: The number of out-of-order entries waiting for earlier ones to arrive
          examples: [0]
        storage: { $ref: "#/components/schemas/Storage" }
        protect:
          type: array
          items: { type: string }
          description: The names and prefixes of the protected streams; at most 100
        expire:
          type: array
          items: { type: string }
          description: The expiry rules in effect, each as STREAMS=AGE; at most 100
        rulesFiltered:
          type: boolean
          description: Present if all roles of the token are limited. Then protect and expire list only the rules that cover any of its streams
        retention: { $ref: "#/components/schemas/Retention" }
        keep:
          type: string
          description: The minimum age of entries, such as 90d or forever; absent without one
        rules: { $ref: "#/components/schemas/RulesSummary" }
        createLog:
          type: boolean
          description: False if this node never bootstraps an empty log
        site: { $ref: "#/components/schemas/Site" }
        caller: { $ref: "#/components/schemas/Caller" }

    Site:
      type: object
      description: Both sites, as this node knows them; absent without another site
      required: [role, other]
      properties:
        role: { $ref: "#/components/schemas/SiteRole" }
        lagSeconds:
          type: number
          description: How far this standby node is behind; at the active site, the best standby node. Absent if unknown
        problem:
          type: string
          description: Why the log is not being copied; absent if it is
        other:
          type: array
          description: The nodes of the other site, as they have last reported
          items:
            type: object
            required: [url]
            properties:
              url:
                type: string
                format: uri
                description: The node
              role: { $ref: "#/components/schemas/SiteRole" }
              committed:
                type: integer
                format: int64
                description: Its committed offset
              lagSeconds:
                type: number
                description: How far that standby node is behind; absent if unknown
              problem:
                type: string
                description: Why it does not answer, or is unfit

    SiteRole:
      type: string
      description: FENCED was active and follows no other site yet; an EMPTY node has no log
      enum: [ACTIVE, STANDBY, FENCED, EMPTY]

    SiteCommand:
      type: object
      required: [action]
      additionalProperties: false
      properties:
        action:
          type: string
          description: What this site does
          enum: [switch, takeover, fence, rejoin]
        force:
          type: boolean
          description: Takes over although the other site answers, or no copy has caught up
        dryRun:
          type: boolean
          description: Only shows the fork that a takeover would make

    SiteChanged:
      type: object
      required: [changed, logId, nodes, silent]
      properties:
        changed:
          type: boolean
          description: False in a dry run, or if the site had that role already
        logId:
          type: string
          format: uuid
          description: The log of this site
        fork:
          type: object
          description: The log's last fork, or the one that a takeover would make; absent for none
          required: [logId, offset]
          properties:
            logId:
              type: string
              format: uuid
              description: The parent
            offset:
              type: integer
              format: int64
              description: Both logs have the entries below this offset
            lastAt:
              type: string
              format: date-time
              description: The time of the last of them; absent if it is trimmed
        nodes:
          type: array
          description: The nodes of this site that have answered
          items:
            type: object
            required: [url, saved]
            properties:
              url:
                type: string
                format: uri
                description: The node
              saved:
                type: array
                description: The paths of its backups of entries beyond a fork
                items: { type: string }
        silent:
          type: array
          description: The other nodes of this site
          items: { type: string, format: uri }

    Rules:
      type: object
      description: The rules of the log
      required: [rules, waiting, waitAge]
      properties:
        rules:
          type: array
          items: { $ref: "#/components/schemas/Rule" }
          description: The rules, by kind and streams
        waiting:
          type: array
          items: { $ref: "#/components/schemas/WaitingChange" }
          description: The changes that wait, the oldest first
        waitAge:
          type: string
          description: The primary's replicatedlog.rules-wait
        rulesFiltered:
          type: boolean
          description: Present if all roles of the token are limited. It then sees no revocation, author or reason

    Rule:
      type: object
      description: A rule of the log, or a setting of the primary that differs from the log
      required: [rule, setting]
      properties:
        rule:
          type: string
          description: As you would add it
          examples: [expire mail-* 90d]
        setting:
          type: boolean
          description: Whether it comes from the settings of a node
        offset:
          type: integer
          format: int64
          description: Of the entry that has added it; absent for a setting that the log has not recorded
        at:
          type: string
          format: date-time
          description: The time of that entry
        by:
          type: string
          description: The name of the token that has added it
        reason:
          type: string
          description: As given with the change
        note:
          type: string
          description: How the settings and the log disagree about it; absent if they agree

    WaitingChange:
      type: object
      description: A change that lifts a protection or deletes more, and has not taken effect yet
      required: [offset, action, rules, count, at, remainingSeconds]
      properties:
        offset:
          type: integer
          format: int64
          description: Of its entry; send it to cancel the change
        action:
          type: string
          enum: [add, remove]
          description: What it does with its rules
        rules:
          type: array
          items: { type: string }
          description: Its rules; in the state of the cluster, only the first
        count:
          type: integer
          format: int32
          description: The number of its rules
        at:
          type: string
          format: date-time
          description: The time of its entry
        by:
          type: string
          description: The name of the token that has made it
        reason:
          type: string
          description: As given with the change
        remainingSeconds:
          type: integer
          format: int64
          description: The rest of its wait
        obstacle:
          type: string
          description: What else it waits for; absent for nothing

    RulesSummary:
      type: object
      description: Up to 100 holds, waiting changes and notes; absent if there are none
      required: [holds, waiting, notes, omitted]
      properties:
        holds:
          type: array
          items: { type: string }
          description: The names and prefixes of the held streams
        waiting:
          type: array
          items: { $ref: "#/components/schemas/WaitingChange" }
          description: The changes that wait, the oldest first
        notes:
          type: array
          items: { type: string }
          description: Where this node's settings and the log disagree
        omitted:
          type: integer
          format: int64
          description: The number of items that these lists, protect and expire omit

    RulesChange:
      type: object
      description: One of add, remove and cancel
      properties:
        add:
          type: array
          minItems: 1
          maxItems: 1000
          items: { type: string }
          description: >-
            Rules of one kind: hold STREAMS, protect STREAMS, keep AGE, expire STREAMS AGE, retention AGE, retention-bytes BYTES or
            revoke TOKEN. Each replaces the rule of its kind for the same streams
        remove:
          type: array
          minItems: 1
          maxItems: 1000
          items: { type: string }
          description: Rules of one kind, with or without their age
        cancel:
          type: integer
          format: int64
          description: The offset of a waiting change
        reason:
          type: string
          description: One line of at most 200 bytes, which is never erased
        dryRun:
          type: boolean
          description: Only check the change, and count what it would delete

    RulesChanged:
      type: object
      description: The outcome of a change
      required: [state, rules, cancelled]
      properties:
        state:
          type: string
          enum: [applied, waiting, unchanged, cancelled]
          description: Whether the change is in effect, waits, or was not needed
        rules:
          type: array
          items: { type: string }
          description: The rules of the request, with the id in place of a whole token
        offset:
          type: integer
          format: int64
          description: Of the change's entry
        remainingSeconds:
          type: integer
          format: int64
          description: The rest of its wait
        cancelled:
          type: array
          items: { type: integer, format: int64 }
          description: The waiting changes that this request has ended
        deletes:
          type: object
          description: What will be due for deletion, of the present entries, when this and all waiting changes apply; absent for a new protection
          required: [expired, trimmed, complete]
          properties:
            expired:
              type: integer
              format: int64
              description: The messages of its streams that will have reached their expiry
            trimmed:
              type: integer
              format: int64
              description: The entries that retention would trim
            complete:
              type: boolean
              description: False if the count ended early

    Retention:
      type: object
      description: The limits beyond which this node, as the primary, trims the log; absent without retention
      properties:
        bytes:
          type: integer
          format: int64
          description: The size of the log; absent without such a limit
        ms:
          type: integer
          format: int64
          description: The age of an entry, in milliseconds; absent without such a limit

    Caller:
      type: object
      description: The token of this request; absent without client authentication
      required: [name, roles, expires]
      properties:
        name: { type: string, examples: [orders] }
        roles:
          type: array
          items: { type: string }
        expires: { type: string, format: date-time }

    NewNode:
      type: object
      required: [url]
      properties:
        url:
          type: string
          format: uri
          description: The URL at which the node is reachable

    NodeState:
      type: object
      required: [url, state, done, members, learners]
      properties:
        url:
          type: string
          format: uri
        state: { $ref: "#/components/schemas/State" }
        done:
          type: boolean
          description: Whether a majority of the members has stored the change
        members:
          type: array
          items: { type: string, format: uri }
        learners:
          type: array
          items: { type: string, format: uri }

    Trim:
      type: object
      required: [before]
      properties:
        before:
          type: integer
          format: int64
          minimum: 0
          description: The offset of the first entry to keep
        dryRun:
          type: boolean
          description: Only checks the trim, and says what it would delete. Needs no force
        force:
          type: boolean
          description: Also deletes protected and unread entries, but none that are younger than replicatedlog.keep
        archived:
          type: boolean
          description: States that an archive contains the entries, so that protected ones need no force

    Promotion:
      type: object
      required: [node]
      properties:
        node:
          type: string
          format: uri
          description: The URL of a member, as GET /api/v1/cluster shows it

    Quorum:
      type: object
      required: [required, healthy]
      properties:
        required:
          type: integer
          format: int32
          description: How many nodes must be healthy for appends to be accepted
          examples: [2]
        healthy:
          type: integer
          format: int32
          description: How many nodes are healthy, the primary included
          examples: [3]

    Storage:
      type: object
      description: Where a node keeps its log
      required: [kind, durable]
      properties:
        kind:
          type: string
          enum: [file, memory]
        durable:
          type: integer
          format: int64
          description: Everything below this offset is as durable as this kind of storage makes it
          examples: [18]
        failure:
          type: string
          description: What has failed, and what to do; absent while the storage works
        full:
          type: boolean
          description: True from the first append that a full disk rejects, until there is room again; absent otherwise
        pendingErasures:
          type: integer
          format: int32
          description: The number of erasures whose messages may still be in this node's files
        erasedBefore:
          type: integer
          format: int64
          description: The offset of the first such erasure, or else the end of the log
        keptFiles:
          type: array
          items: { type: string }
          description: Files with entries that a failover or a repair removed from the log, for an operator
        unerasedFiles:
          type: array
          items: { type: string }
          description: Those of keptFiles that may still contain erased messages
        keptIn:
          type: string
          description: The directory that contains those files; absent if there are none
        lastBackup:
          type: object
          description: The last backup that a client has reported to this node as stored; absent if there is none
          required: [at, before]
          properties:
            at: { type: string, format: date-time, description: The time at which the backup ended }
            before: { type: integer, format: int64, description: The end of its entries }
        diverged: { type: string, description: "Present if this node keeps committed entries that the primary lacks: the cause, and the next step" }

    Problem:
      type: object
      description: A problem document (RFC 9457). Some types have further fields, such as the end offset
      required: [type, title, status, detail, appended]
      properties:
        cause:
          type: string
          description: With read-only, "fail-over" if the primary is changing; absent for a lasting cause, such as a lost quorum
        type:
          type: string
          format: uri
          description: What went wrong. The meaning of a value never changes, and a release may add values
          examples:
            - urn:replicated-log:problem:bad-request
            - urn:replicated-log:problem:invalid-message
            - urn:replicated-log:problem:invalid-write-concern
            - urn:replicated-log:problem:invalid-stream
            - urn:replicated-log:problem:invalid-condition
            - urn:replicated-log:problem:invalid-timeout
            - urn:replicated-log:problem:unauthorized
            - urn:replicated-log:problem:forbidden
            - urn:replicated-log:problem:not-found
            - urn:replicated-log:problem:no-such-consumer
            - urn:replicated-log:problem:method-not-allowed
            - urn:replicated-log:problem:too-slow
            - urn:replicated-log:problem:foreign-log
            - urn:replicated-log:problem:fenced
            - urn:replicated-log:problem:diverged
            - urn:replicated-log:problem:mismatch
            - urn:replicated-log:problem:not-a-member
            - urn:replicated-log:problem:members-changed
            - urn:replicated-log:problem:members-unchanged
            - urn:replicated-log:problem:led
            - urn:replicated-log:problem:further
            - urn:replicated-log:problem:cannot-lead
            - urn:replicated-log:problem:beyond-committed
            - urn:replicated-log:problem:cannot-trim
            - urn:replicated-log:problem:cannot-erase
            - urn:replicated-log:problem:cannot-change-rules
            - urn:replicated-log:problem:cannot-change-site
            - urn:replicated-log:problem:nothing-to-erase
            - urn:replicated-log:problem:cannot-change-consumer
            - urn:replicated-log:problem:key-forgotten
            - urn:replicated-log:problem:too-many-streams
            - urn:replicated-log:problem:log-replaced
            - urn:replicated-log:problem:trimmed
            - urn:replicated-log:problem:end-moved
            - urn:replicated-log:problem:too-large
            - urn:replicated-log:problem:unsupported-media-type
            - urn:replicated-log:problem:wrong-log
            - urn:replicated-log:problem:key-reused
            - urn:replicated-log:problem:skipped
            - urn:replicated-log:problem:too-many-waiting
            - urn:replicated-log:problem:too-many-readers
            - urn:replicated-log:problem:internal
            - urn:replicated-log:problem:overloaded
            - urn:replicated-log:problem:storage-failed
            - urn:replicated-log:problem:read-only
            - urn:replicated-log:problem:stopping
            - urn:replicated-log:problem:not-ready
            - urn:replicated-log:problem:primary-unknown
            - urn:replicated-log:problem:standby
            - urn:replicated-log:problem:outcome-unknown
            - urn:replicated-log:problem:log-full
            - urn:replicated-log:problem:other
        title:
          type: string
        status:
          type: integer
          format: int32
        detail:
          type: string
          description: What happened in this case, and what to do
        appended:
          type: string
          enum: ["no", unknown]
          description: >-
            What happened to this request's messages. no: nothing was stored, so you can safely retry; unknown: they may be
            in the log
        end:
          type: integer
          format: int64
          description: With end-moved, the offset to expect now, if the token may read it
        start:
          type: integer
          format: int64
          description: With trimmed, the start offset of the log
        committed:
          type: integer
          format: int64
          description: With beyond-committed, the committed offset
        allowed:
          type: integer
          format: int64
          description: With cannot-trim, the highest offset up to which the log may be trimmed now
        stream:
          type: string
          description: With end-moved, the stream whose condition does not hold
        logId:
          type: string
          description: With log-replaced, the id of the current log
        active:
          type: string
          description: With standby, the URLs of the other site's nodes, comma-separated
        lostFrom:
          type: integer
          format: int64
          description: With log-replaced, the first of your entries that the log lacks; absent if any of them may differ
        lostBefore:
          type: integer
          format: int64
          description: With lostFrom, the end of your entries
        error:
          type: string
          description: "With a rejected token, the error of RFC 6750: invalid_token or insufficient_scope"
