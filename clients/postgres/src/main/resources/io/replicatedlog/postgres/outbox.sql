-- The outbox of the replicated log. A service inserts "stream" and "message"; the other columns belong to the relay.
CREATE TABLE ${table} (
    id         bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
    stream     text COLLATE "C" NOT NULL,
    message    text NOT NULL,
    created_at timestamptz NOT NULL DEFAULT clock_timestamp(),
    sent_at    timestamptz,
    log_offset bigint,
    refusal    text,
    refused_at timestamptz,
    -- The order of the commits.
    place      bigint GENERATED ALWAYS AS IDENTITY,
    -- Tells a new row from a restored one, which keeps its place.
    written_in xid8 NOT NULL DEFAULT pg_current_xact_id(),
    -- A restored database uses its ids again. The tag tells the new row from the lost one.
    tag        text NOT NULL DEFAULT right(gen_random_uuid()::text, 12),
    -- The row erases the older entries of its stream, and its message is the reason.
    erases     boolean NOT NULL DEFAULT false,
    erased_at  timestamptz,
    CONSTRAINT stream_name_is_valid CHECK (
        length(stream) BETWEEN 1 AND 200 AND stream !~ '[^A-Za-z0-9_.~:-]' AND stream NOT IN ('.', '..')),
    CONSTRAINT stream_is_not_for_receipts CHECK (stream NOT LIKE 'outbox:%'),
    CONSTRAINT message_has_at_most_1_mib CHECK (octet_length(message) <= 1048576),
    CONSTRAINT reason_has_at_most_1000_bytes CHECK (NOT erases OR octet_length(message) <= 1000)
);
CREATE INDEX ${name_unsent} ON ${table} (place) WHERE sent_at IS NULL;
CREATE INDEX ${name_sent} ON ${table} (sent_at) WHERE sent_at IS NOT NULL;
CREATE INDEX ${name_of_stream} ON ${table} (stream) WHERE sent_at IS NOT NULL;
CREATE INDEX ${name_refused} ON ${table} (refused_at) WHERE refusal IS NOT NULL;
CREATE INDEX ${name_erasing} ON ${table} (place) WHERE erases AND erased_at IS NULL;

-- One row. The rows of all receipts below "next_offset" are marked as sent.
CREATE TABLE ${table_state} (
    one            boolean PRIMARY KEY DEFAULT true CHECK (one),
    format         integer NOT NULL DEFAULT 1,
    outbox_id      text NOT NULL DEFAULT gen_random_uuid(),
    name           text NOT NULL DEFAULT '',
    log_id         text NOT NULL DEFAULT '',
    next_offset    bigint NOT NULL DEFAULT 0,
    -- The highest offset of a row that was deleted for its age.
    deleted_offset bigint NOT NULL DEFAULT -1,
    -- The last entry that the command has passed, after the forks of a restored log. A log whose disks were reverted lacks that entry.
    last_entry     text NOT NULL DEFAULT '',
    -- The only database that may send these rows; empty for any.
    pinned_to      text NOT NULL DEFAULT '',
    -- How long sent rows stay, as the setting "keep" has last given it; empty if that is unknown.
    keep           text NOT NULL DEFAULT '7d'
);
INSERT INTO ${table_state} DEFAULT VALUES;

-- Rows that the log has and this database has lost, as in a restore. An operator deletes them once they are dealt with.
CREATE TABLE ${table_lost} (
    id         bigint NOT NULL,
    tag        text NOT NULL,
    log_id     text NOT NULL,
    log_offset bigint NOT NULL,
    -- The stream, if the row was an erasure.
    erases     text,
    found_at   timestamptz NOT NULL DEFAULT now(),
    PRIMARY KEY (id, tag)
);

${functions}
REVOKE ALL ON FUNCTION ${table_number} FROM PUBLIC;
CREATE CONSTRAINT TRIGGER number_at_commit AFTER INSERT ON ${table} DEFERRABLE INITIALLY DEFERRED
    FOR EACH ROW WHEN (NEW.written_in = pg_current_xact_id()) EXECUTE FUNCTION ${table_number}();

-- Erases what a stream has so far, in the log and in this table.
CREATE FUNCTION ${table_erase}(stream text, reason text DEFAULT '') RETURNS void LANGUAGE sql SECURITY DEFINER AS $$
    INSERT INTO ${table} (stream, message, erases) VALUES ($1, $2, true)
$$;
REVOKE ALL ON FUNCTION ${table_erase} FROM PUBLIC;

-- This function runs with its owner's rights, so no caller may choose its table.
DO $$
DECLARE
    home text := (SELECT relnamespace::regnamespace FROM pg_class WHERE oid = '${table}'::regclass);
BEGIN
    EXECUTE format('ALTER FUNCTION ${table_erase} SET search_path = %s, pg_temp', home);
END $$;

CREATE VIEW ${table_status} AS
SELECT count(*) AS unsent,
       coalesce(extract(epoch FROM clock_timestamp() - min(created_at)), 0)::bigint AS oldest_unsent_seconds,
       count(refusal) AS refused,
       (SELECT count(*) FROM ${table_lost}) AS lost
FROM (SELECT created_at, refusal FROM ${table} WHERE sent_at IS NULL
      UNION ALL
      SELECT created_at, refusal FROM ${table} WHERE erases AND erased_at IS NULL AND sent_at IS NOT NULL) AS open;
