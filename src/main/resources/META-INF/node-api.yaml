# The calls between nodes, without their binary forms. OpenApiTest compares them with the resources.
openapi: 3.1.0
info:
  title: Replicated Log, between nodes
  version: "1"
tags:
  - name: Node to node
    description: Replication, promises and elections

paths:

  /api/v1/internal/replicate:
    post:
      tags: [Node to node]
      summary: Replicate entries
      description: >-
        Takes entries in any order and more than once; they become part of the log once no gap is in front of them. The
        primary itself sends a binary form, application/vnd.replicated-log.batch.
      security:
        - clusterSecret: []
      requestBody:
        required: true
        content:
          application/json:
            schema: { $ref: "#/components/schemas/Replicate" }
            examples:
              one:
                value: { order: 3, message: hello }
              several:
                value:
                  entries:
                    - { order: 3, message: hello }
                    - { order: 4, message: world }
      responses:
        "200":
          description: The entries that this node now holds
          content:
            application/json:
              schema: { $ref: "#/components/schemas/Acknowledgement" }
        "400": { $ref: "openapi.yaml#/components/responses/problem" }
        "401": { $ref: "openapi.yaml#/components/responses/problem" }
        "408": { $ref: "openapi.yaml#/components/responses/problem" }
        "409": { $ref: "openapi.yaml#/components/responses/problem" }
        "413": { $ref: "openapi.yaml#/components/responses/problem" }
        "415": { $ref: "openapi.yaml#/components/responses/problem" }
        "500": { $ref: "openapi.yaml#/components/responses/problem" }
        "503": { $ref: "openapi.yaml#/components/responses/problem" }
        "507": { $ref: "openapi.yaml#/components/responses/problem" }

  /api/v1/internal/promise:
    post:
      tags: [Node to node]
      summary: Promise an epoch
      description: >-
        Called by a node that stands for primary. This node forces the promise, takes nothing from a lower epoch
        afterwards, and answers with its position.
      security:
        - clusterSecret: []
      requestBody:
        required: true
        content:
          application/json:
            schema: { $ref: "#/components/schemas/PromiseRequest" }
            examples:
              epoch 2:
                value: { epoch: 2, candidate: 5b1c0e9e-8a54-4a5e-9d0c-3f1d6f7f0a77, url: "http://primary:8080" }
      responses:
        "200":
          description: The promise is durable; the epoch that this node follows, and the end of its log
          content:
            application/json:
              schema: { $ref: "#/components/schemas/Position" }
        "400": { $ref: "openapi.yaml#/components/responses/problem" }
        "401": { $ref: "openapi.yaml#/components/responses/problem" }
        "408": { $ref: "openapi.yaml#/components/responses/problem" }
        "409": { $ref: "openapi.yaml#/components/responses/problem" }
        "413": { $ref: "openapi.yaml#/components/responses/problem" }
        "415": { $ref: "openapi.yaml#/components/responses/problem" }
        "500": { $ref: "openapi.yaml#/components/responses/problem" }
        "503": { $ref: "openapi.yaml#/components/responses/problem" }

  /api/v1/internal/question:
    post:
      tags: [Node to node]
      summary: Ask for a promise in advance
      description: >-
        Called by a node that hears from no primary, before it stands: would this node promise it an epoch? Nothing is
        stored. With the field keepalive, the call is a ping: both nodes send a report about themselves, as PingJson writes it.
      security:
        - clusterSecret: []
      requestBody:
        required: true
        content:
          application/json:
            schema: { $ref: "#/components/schemas/Question" }
            examples:
              a secondary:
                value:
                  candidate: 5b1c0e9e-8a54-4a5e-9d0c-3f1d6f7f0a77
                  url: "http://node2:8080"
                  logId: 0f0e0d0c-0b0a-0908-0706-050403020100
                  matched: 1
                  end: 4
      responses:
        "200":
          description: This node would promise; how far its own log goes
          content:
            application/json:
              schema: { $ref: "#/components/schemas/Position" }
        "400": { $ref: "openapi.yaml#/components/responses/problem" }
        "401": { $ref: "openapi.yaml#/components/responses/problem" }
        "408": { $ref: "openapi.yaml#/components/responses/problem" }
        "409": { $ref: "openapi.yaml#/components/responses/problem" }
        "413": { $ref: "openapi.yaml#/components/responses/problem" }
        "415": { $ref: "openapi.yaml#/components/responses/problem" }
        "500": { $ref: "openapi.yaml#/components/responses/problem" }
        "503": { $ref: "openapi.yaml#/components/responses/problem" }

  /api/v1/internal/stand:
    post:
      tags: [Node to node]
      summary: Take over an epoch
      description: >-
        Called by the primary that hands its epoch over: this node stands at once. That it leads is seen by its calls.
      security:
        - clusterSecret: []
      requestBody:
        required: true
        content:
          application/json:
            schema: { $ref: "#/components/schemas/Epoch" }
            examples:
              the epoch that is handed over:
                value: { logId: 0f0e0d0c-0b0a-0908-0706-050403020100, epoch: 2 }
      responses:
        "200":
          description: This node stands
          content:
            application/json:
              schema: { type: object }
        "400": { $ref: "openapi.yaml#/components/responses/problem" }
        "401": { $ref: "openapi.yaml#/components/responses/problem" }
        "408": { $ref: "openapi.yaml#/components/responses/problem" }
        "409": { $ref: "openapi.yaml#/components/responses/problem" }
        "413": { $ref: "openapi.yaml#/components/responses/problem" }
        "415": { $ref: "openapi.yaml#/components/responses/problem" }
        "500": { $ref: "openapi.yaml#/components/responses/problem" }
        "503": { $ref: "openapi.yaml#/components/responses/problem" }

  /api/v1/internal/read-index:
    post:
      tags: [Node to node]
      summary: Ask what a linearizable read has to show
      description: >-
        Called by a node that has a linearizable read to answer: the primary says what is committed, once a majority has
        followed its epoch in calls that were begun after this one.
      security:
        - clusterSecret: []
      responses:
        "200":
          description: What was committed when the question came in
          content:
            application/json:
              schema: { $ref: "#/components/schemas/ReadIndex" }
        "401": { $ref: "openapi.yaml#/components/responses/problem" }
        "429": { $ref: "openapi.yaml#/components/responses/problem" }
        "500": { $ref: "openapi.yaml#/components/responses/problem" }
        "503": { $ref: "openapi.yaml#/components/responses/problem" }

components:
  securitySchemes:
    clusterSecret:
      type: http
      scheme: bearer
      description: Required where replicatedlog.cluster-secret is configured

  schemas:
    Replicate:
      type: object
      description: One entry, or several as entries
      properties:
        order:
          type: integer
          format: int64
          minimum: 0
          description: The offset of the entry; may be called offset, too
          examples: [3]
        timestamp:
          type: integer
          format: int64
          minimum: 0
        message:
          type: string
          examples: [hello]
        entries:
          type: array
          items:
            type: object
            required: [order, message]
            properties:
              order: { type: integer, format: int64, minimum: 0 }
              timestamp: { type: integer, format: int64, minimum: 0 }
              message: { type: string }
        logId:
          type: string
          format: uuid
          description: With epoch, the epoch of the sender; by default the epoch that this node follows
        epoch:
          type: integer
          format: int64
          minimum: 1

    Acknowledgement:
      type: object
      required: [node, end, recordVersion, storeMs, fsyncMs]
      properties:
        node:
          type: string
          format: uuid
          description: The id of this node
        end:
          type: integer
          format: int64
          description: This node holds everything below this offset
          examples: [4]
        refill:
          type: integer
          format: int64
          description: >-
            The number of its refill while this node may lack something that it has acknowledged: it counts for nothing
            until a majority has confirmed the number; absent otherwise
        members:
          type: string
          description: The version of the list of members that this node has stored; absent if the batch carried none
          examples: ["1795816973241.2"]
        recordVersion:
          type: integer
          format: int32
          description: The newest version of records that this node reads
        storeMs:
          type: integer
          format: int32
          description: The time from the arrival of the batch to this response
        fsyncMs:
          type: integer
          format: int32
          description: The duration of this node's last fsync

    Question:
      type: object
      required: [candidate, url, matched, end]
      properties:
        candidate:
          type: string
          format: uuid
          description: The id of the node that asks
        url:
          type: string
          format: uri
          description: The URL of that node
        logId:
          type: string
          format: uuid
          description: The log that it holds or follows; absent if it knows of none
        matched:
          type: integer
          format: int64
          description: The last epoch that its log has matched up to where the epoch began; 0 for none
          examples: [1]
        end:
          type: integer
          format: int64
          description: The end of its log
          examples: [4]
        members: { $ref: "#/components/schemas/Members" }
        known: { $ref: "#/components/schemas/Holdings" }

    Epoch:
      type: object
      required: [logId, epoch]
      properties:
        logId:
          type: string
          format: uuid
          description: The log
        epoch:
          type: integer
          format: int64
          minimum: 1
          description: The epoch
          examples: [2]
        slow:
          type: boolean
          description: True if the primary hands over because it is slow; absent otherwise

    ReadIndex:
      type: object
      required: [logId, epoch, committed]
      properties:
        logId:
          type: string
          format: uuid
          description: The log
        epoch:
          type: integer
          format: int64
          minimum: 1
          description: The epoch
          examples: [2]
        committed:
          type: integer
          format: int64
          minimum: 0
          description: Everything below this offset was committed when the question came in
          examples: [18]

    PromiseRequest:
      type: object
      required: [epoch, candidate, url]
      properties:
        epoch:
          type: integer
          format: int64
          minimum: 1
          description: The epoch to promise
          examples: [2]
        candidate:
          type: string
          format: uuid
          description: The id of the node that is to lead in it
        url:
          type: string
          format: uri
          description: The URL of that node
        logId:
          type: string
          format: uuid
          description: The log that it holds or follows; absent if it knows of none
        members: { $ref: "#/components/schemas/Members" }

    Members:
      type: string
      description: >-
        A list of members, with its version, their URLs and node ids; a plus sign before those of learners. Absent if
        none is known
      examples: ["1795816973241.2 http://node1:8080#6f1c… +http://node4:8080"]

    Position:
      type: object
      required: [node, promised, matched, end, lastEpoch, committed, complete]
      properties:
        node:
          type: string
          format: uuid
          description: The id of this node
        promised:
          type: integer
          format: int64
          description: The highest epoch that this node has promised or followed; 0 for none
          examples: [2]
        logId:
          type: string
          format: uuid
          description: The log that this node follows; absent until a primary has called
        epoch:
          type: integer
          format: int64
          description: The epoch that this node follows; absent until a primary has called
        matched:
          type: integer
          format: int64
          description: The last epoch that this node's log has matched up to where the epoch began; 0 for none
          examples: [1]
        end:
          type: integer
          format: int64
          description: This node holds everything below this offset
          examples: [4]
        lastEpoch:
          type: integer
          format: int64
          description: The epoch of the last entry; 0 without entries
          examples: [1]
        committed:
          type: integer
          format: int64
          description: Everything below this offset is committed, as far as this node knows
          examples: [4]
        complete:
          type: boolean
          description: Whether this node is sure to hold everything that it has ever acknowledged
        known: { $ref: "#/components/schemas/Holdings" }

    Holdings:
      type: object
      description: The acknowledged offsets that the primary has last sent to this node; absent until a primary has called
      required: [logId, epoch, start, ends]
      properties:
        logId:
          type: string
          format: uuid
          description: The log of that primary's epoch
        epoch:
          type: integer
          format: int64
          description: The number of that epoch
        start:
          type: integer
          format: int64
          description: Where that epoch began
        ends:
          type: object
          description: By node id, the offset below which that node had acknowledged everything
          additionalProperties:
            type: integer
            format: int64
