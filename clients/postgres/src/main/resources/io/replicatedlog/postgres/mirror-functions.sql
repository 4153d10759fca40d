DO $functions$
DECLARE
    path text := current_setting('search_path');
BEGIN
    -- The functions keep this path, so no caller can choose their tables.
    PERFORM set_config('search_path', relnamespace::regnamespace || ', pg_temp', true) FROM pg_class WHERE oid = '${table}'::regclass;
${columns}
    -- Waits until the table has passed an offset, or has an event with an id. Returns false after the time-out.
    CREATE OR REPLACE FUNCTION ${table_wait}(
        log_offset bigint DEFAULT NULL, id text DEFAULT NULL, timeout interval DEFAULT '5 seconds', log_id text DEFAULT NULL)
        RETURNS boolean LANGUAGE plpgsql SET search_path FROM CURRENT AS $$
    DECLARE
        deadline timestamptz := clock_timestamp() + timeout;
    BEGIN
        IF ($1 IS NULL) = ($2 IS NULL) OR deadline IS NULL THEN
            RAISE 'Give either log_offset or id, and no timeout of NULL';
        ELSIF current_setting('transaction_isolation') <> 'read committed' THEN
            RAISE 'This transaction cannot see new rows. Wait before it begins, or use READ COMMITTED';
        END IF;
        LOOP
            IF EXISTS (SELECT FROM ${table_state} s
                    -- An ancestor of a restored log counts below its fork.
                    WHERE (s.log_id = coalesce($4, s.log_id) OR EXISTS (
                        SELECT FROM regexp_matches(s.last_entry, '([0-9]+)/([^, ]+)', 'g') fork
                        WHERE fork[2] = $4 AND coalesce($1, -1) < fork[1]::bigint))
                    AND (s.next_offset > $1 OR $2 IS NOT NULL AND EXISTS (SELECT FROM ${table} t WHERE t.data ->> 'id' = $2))) THEN
                RETURN true;
            ELSIF clock_timestamp() >= deadline THEN
                RETURN false;
            END IF;
            PERFORM pg_sleep(0.005);
        END LOOP;
    END $$;

    PERFORM set_config('search_path', path, true);
END $functions$;
