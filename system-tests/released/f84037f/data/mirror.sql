
SET statement_timeout = 0;
SET lock_timeout = 0;
SET idle_in_transaction_session_timeout = 0;
SET client_encoding = 'UTF8';
SET standard_conforming_strings = on;
SELECT pg_catalog.set_config('search_path', '', false);
SET check_function_bodies = false;
SET xmloption = content;
SET client_min_messages = warning;
SET row_security = off;

CREATE FUNCTION public.invoices_json(texts text[]) RETURNS jsonb[]
    LANGUAGE plpgsql IMMUTABLE
    AS $$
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

CREATE FUNCTION public.invoices_wait(log_offset bigint DEFAULT NULL::bigint, id text DEFAULT NULL::text, timeout interval DEFAULT '00:00:05'::interval, log_id text DEFAULT NULL::text) RETURNS boolean
    LANGUAGE plpgsql
    AS $_$
DECLARE
    deadline timestamptz := clock_timestamp() + timeout;
BEGIN
    IF ($1 IS NULL) = ($2 IS NULL) OR deadline IS NULL THEN
        RAISE 'Give either log_offset or id, and no timeout of NULL';
    ELSIF current_setting('transaction_isolation') <> 'read committed' THEN
        RAISE 'This transaction cannot see new rows. Wait before it begins, or use READ COMMITTED';
    END IF;
    LOOP
        IF EXISTS (SELECT FROM "invoices_state" s WHERE s.next_offset > $1 AND s.log_id = coalesce($4, s.log_id))
                OR $2 IS NOT NULL AND EXISTS (SELECT FROM "invoices" t WHERE t.data ->> 'id' = $2) THEN
            RETURN true;
        ELSIF clock_timestamp() >= deadline THEN
            RETURN false;
        END IF;
        PERFORM pg_sleep(0.005);
    END LOOP;
END $_$;

SET default_tablespace = '';

SET default_table_access_method = heap;

CREATE TABLE public.invoices (
    log_offset bigint NOT NULL,
    stream text NOT NULL COLLATE pg_catalog."C",
    at timestamp with time zone NOT NULL,
    writer text,
    data jsonb,
    message text,
    bytes bytea
);

CREATE TABLE public.invoices_state (
    one boolean DEFAULT true NOT NULL,
    format integer DEFAULT 1 NOT NULL,
    streams text DEFAULT ''::text NOT NULL,
    log_id text DEFAULT ''::text NOT NULL,
    next_offset bigint DEFAULT 0 NOT NULL,
    CONSTRAINT invoices_state_one_check CHECK (one)
);

INSERT INTO public.invoices (log_offset, stream, at, writer, data, message, bytes) VALUES (62, 'invoice-1', '2026-12-31 06:22:56.517+00', 'admin', '{"id": "e1"}', NULL, NULL);
INSERT INTO public.invoices (log_offset, stream, at, writer, data, message, bytes) VALUES (63, 'invoice-1', '2026-12-31 06:22:56.517+00', 'admin', NULL, 'sent 日本語 🎈', NULL);
INSERT INTO public.invoices (log_offset, stream, at, writer, data, message, bytes) VALUES (65, 'invoice-3', '2026-12-31 06:22:56.517+00', 'admin', NULL, 'erased in the log', NULL);
INSERT INTO public.invoices (log_offset, stream, at, writer, data, message, bytes) VALUES (66, 'invoice-4', '2026-12-31 06:22:56.517+00', 'admin', NULL, 'to be erased', NULL);

INSERT INTO public.invoices_state (one, format, streams, log_id, next_offset) VALUES (true, 1, 'invoice-*', 'e50161b7-693f-4a8a-9a09-1cec0b0c592e', 70);

ALTER TABLE ONLY public.invoices
    ADD CONSTRAINT invoices_pkey PRIMARY KEY (log_offset);

ALTER TABLE ONLY public.invoices_state
    ADD CONSTRAINT invoices_state_pkey PRIMARY KEY (one);

CREATE INDEX invoices_by_id ON public.invoices USING hash (((data ->> 'id'::text)));

CREATE INDEX invoices_of_stream ON public.invoices USING btree (stream, log_offset);

