-- The inbox of the replicated log: one row for each event that a consumer has handled.
-- The "consumers" NAME/lost/… and NAME/back/… list the handled events that the log has lost, and those that have returned.
CREATE TABLE ${table} (
    event_key  uuid NOT NULL,
    log_offset bigint NOT NULL,
    log_time   bigint NOT NULL,
    handled_at timestamptz NOT NULL DEFAULT now(),
    without_id boolean NOT NULL,
    consumer   text COLLATE "C" NOT NULL,
    PRIMARY KEY (event_key, consumer)
);
CREATE INDEX ${name_without_id} ON ${table} (consumer, log_offset) WHERE without_id;

-- One row for each consumer. Back it up and restore it together with your own tables.
CREATE TABLE ${table_state} (
    consumer    text COLLATE "C" PRIMARY KEY,
    format      integer NOT NULL DEFAULT 1,
    lock_key    integer NOT NULL DEFAULT floor(random() * 2147483647),
    claim       integer NOT NULL,
    serial      bigint NOT NULL DEFAULT 0,
    checkpoint  jsonb NOT NULL,
    next_offset bigint GENERATED ALWAYS AS ((checkpoint #>> '{position,next}')::bigint) STORED
);
