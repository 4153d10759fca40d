DO $functions$
DECLARE
    path text := current_setting('search_path');
BEGIN
    -- The functions keep this path, so no caller can choose their tables.
    PERFORM set_config('search_path', relnamespace::regnamespace || ', pg_temp', true) FROM pg_class WHERE oid = '${table}'::regclass;

${columns}    -- The command checks that the sequence is not behind the rows.
    EXECUTE format('GRANT SELECT ON SEQUENCE %s TO PUBLIC', pg_get_serial_sequence('${table}', 'place'));

    -- Numbers the rows at the commit. A transaction that has waited for another one therefore comes after it.
    CREATE OR REPLACE FUNCTION ${table_number}() RETURNS trigger LANGUAGE plpgsql SECURITY DEFINER
        SET search_path FROM CURRENT SET enable_seqscan = off SET enable_tidscan = on AS $$
    BEGIN
        -- Not through an index, whose pages would make serializable transactions abort each other.
        UPDATE ${table} SET place = DEFAULT WHERE ctid = NEW.ctid;
        IF NOT FOUND THEN -- the transaction has updated the row since
            UPDATE ${table} SET place = DEFAULT WHERE id = NEW.id;
        END IF;
        RETURN NULL;
    END $$;

    -- Moves the sequences past the rows, as after logical replication. Rows that got too low a place move behind the older ones.
    CREATE OR REPLACE FUNCTION ${table_mend_order}() RETURNS void LANGUAGE plpgsql SET search_path FROM CURRENT AS $$
    DECLARE
        places text := pg_get_serial_sequence('${table}', 'place');
        ids text := pg_get_serial_sequence('${table}', 'id');
        reached bigint;
        misplaced bigint;
    BEGIN
        LOCK TABLE ${table} IN EXCLUSIVE MODE;
        reached := nextval(places);
        PERFORM setval(places, greatest(reached, max(place))), setval(ids, greatest(nextval(ids), max(id))) FROM ${table};
        FOR misplaced IN
            SELECT id FROM ${table} WHERE place BETWEEN 1 AND reached - 1
                AND created_at > (SELECT max(created_at) FROM ${table} WHERE place >= reached) ORDER BY place
        LOOP
            UPDATE ${table} SET place = DEFAULT WHERE id = misplaced;
        END LOOP;
    END $$;

    PERFORM set_config('search_path', path, true);
END $functions$;
