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
    next_offset bigint NOT NULL DEFAULT 0,
    -- The last entry that the command has passed, after the forks of a restored log. A log whose disks were reverted lacks that entry.
    last_entry  text NOT NULL DEFAULT ''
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

${functions}