-- A mirror of the replicated log, with a row for each entry. Only the command "mirror" changes it.
CREATE TABLE ${table} (
    log_offset bigint PRIMARY KEY,
    stream     text COLLATE "C" NOT NULL,
    at         timestamptz NOT NULL,
    writer     text,
    data       jsonb,
    -- The text, if jsonb refuses it.
    message    text,
    -- The exact text in UTF-8, if it has the character U+0000. "message" has U+FFFD there.
    bytes      bytea
);
CREATE INDEX ${name_of_stream} ON ${table} (stream, log_offset);
-- Not a B-tree, which would refuse a long id.
CREATE INDEX ${name_by_id} ON ${table} USING hash ((data ->> 'id'));

-- One row. The table has the unerased entries of these streams below "next_offset".
CREATE TABLE ${table_state} (
    one         boolean PRIMARY KEY DEFAULT true CHECK (one),
    format      integer NOT NULL DEFAULT 1,
    streams     text NOT NULL DEFAULT '',
    log_id      text NOT NULL DEFAULT '',
    next_offset bigint NOT NULL DEFAULT 0
);
INSERT INTO ${table_state} DEFAULT VALUES;

-- Gives NULL for each text that jsonb refuses.
CREATE FUNCTION ${table_json}(texts text[]) RETURNS jsonb[] LANGUAGE plpgsql IMMUTABLE AS $$
DECLARE
    parsed jsonb[] := '{}';
    one text;
BEGIN
    RETURN texts::jsonb[];
EXCEPTION WHEN data_exception OR program_limit_exceeded THEN
    FOREACH one IN ARRAY texts LOOP
        BEGIN
            parsed := array_append(parsed, one::jsonb);
        EXCEPTION WHEN data_exception OR program_limit_exceeded THEN
            parsed := array_append(parsed, NULL);
        END;
    END LOOP;
    RETURN parsed;
END $$;

-- Waits until the table has passed an offset, or has an event with an id. Returns false after the time-out.
CREATE FUNCTION ${table_wait}(
    log_offset bigint DEFAULT NULL, id text DEFAULT NULL, timeout interval DEFAULT '5 seconds', log_id text DEFAULT NULL)
    RETURNS boolean LANGUAGE plpgsql AS $$
DECLARE
    deadline timestamptz := clock_timestamp() + timeout;
BEGIN
    IF ($1 IS NULL) = ($2 IS NULL) OR deadline IS NULL THEN
        RAISE 'Give either log_offset or id, and no timeout of NULL';
    ELSIF current_setting('transaction_isolation') <> 'read committed' THEN
        RAISE 'This transaction cannot see new rows. Wait before it begins, or use READ COMMITTED';
    END IF;
    LOOP
        IF EXISTS (SELECT FROM ${table_state} s WHERE s.next_offset > $1 AND s.log_id = coalesce($4, s.log_id))
                OR $2 IS NOT NULL AND EXISTS (SELECT FROM ${table} t WHERE t.data ->> 'id' = $2) THEN
            RETURN true;
        ELSIF clock_timestamp() >= deadline THEN
            RETURN false;
        END IF;
        PERFORM pg_sleep(0.005);
    END LOOP;
END $$;
