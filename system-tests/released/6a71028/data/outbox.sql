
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

CREATE FUNCTION public.outbox_erase(stream text, reason text DEFAULT ''::text) RETURNS void
    LANGUAGE sql SECURITY DEFINER
    SET search_path TO 'public', 'pg_temp'
    AS $_$
    INSERT INTO "outbox" (stream, message, erases) VALUES ($1, $2, true)
$_$;

CREATE FUNCTION public.outbox_mend_order() RETURNS void
    LANGUAGE plpgsql
    SET search_path TO 'public', 'pg_temp'
    AS $$
    DECLARE
        places text := pg_get_serial_sequence('"outbox"', 'place');
        ids text := pg_get_serial_sequence('"outbox"', 'id');
        reached bigint;
        misplaced bigint;
    BEGIN
        LOCK TABLE "outbox" IN EXCLUSIVE MODE;
        reached := nextval(places);
        PERFORM setval(places, greatest(reached, max(place))), setval(ids, greatest(nextval(ids), max(id))) FROM "outbox";
        FOR misplaced IN
            SELECT id FROM "outbox" WHERE place BETWEEN 1 AND reached - 1
                AND created_at > (SELECT max(created_at) FROM "outbox" WHERE place >= reached) ORDER BY place
        LOOP
            UPDATE "outbox" SET place = DEFAULT WHERE id = misplaced;
        END LOOP;
    END $$;

CREATE FUNCTION public.outbox_number() RETURNS trigger
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'public', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET enable_tidscan TO 'on'
    AS $$
    BEGIN
        -- Not through an index, whose pages would make serializable transactions abort each other.
        UPDATE "outbox" SET place = DEFAULT WHERE ctid = NEW.ctid;
        IF NOT FOUND THEN -- the transaction has updated the row since
            UPDATE "outbox" SET place = DEFAULT WHERE id = NEW.id;
        END IF;
        RETURN NULL;
    END $$;

SET default_tablespace = '';

SET default_table_access_method = heap;

CREATE TABLE public.outbox (
    id bigint NOT NULL,
    stream text NOT NULL COLLATE pg_catalog."C",
    message text NOT NULL,
    created_at timestamp with time zone DEFAULT clock_timestamp() NOT NULL,
    sent_at timestamp with time zone,
    log_offset bigint,
    refusal text,
    refused_at timestamp with time zone,
    place bigint NOT NULL,
    written_in xid8 DEFAULT pg_current_xact_id() NOT NULL,
    tag text DEFAULT "right"((gen_random_uuid())::text, 12) NOT NULL,
    erases boolean DEFAULT false NOT NULL,
    erased_at timestamp with time zone,
    CONSTRAINT message_has_at_most_1_mib CHECK ((octet_length(message) <= 1048576)),
    CONSTRAINT reason_has_at_most_1000_bytes CHECK (((NOT erases) OR (octet_length(message) <= 1000))),
    CONSTRAINT stream_is_not_for_receipts CHECK ((stream !~~ 'outbox:%'::text)),
    CONSTRAINT stream_name_is_valid CHECK ((((length(stream) >= 1) AND (length(stream) <= 200)) AND (stream !~ '[^A-Za-z0-9_.~:-]'::text) AND (stream <> ALL (ARRAY['.'::text, '..'::text]))))
);

ALTER TABLE public.outbox ALTER COLUMN id ADD GENERATED ALWAYS AS IDENTITY (
    SEQUENCE NAME public.outbox_id_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);

CREATE TABLE public.outbox_lost (
    id bigint NOT NULL,
    tag text NOT NULL,
    log_id text NOT NULL,
    log_offset bigint NOT NULL,
    erases text,
    found_at timestamp with time zone DEFAULT now() NOT NULL
);

ALTER TABLE public.outbox ALTER COLUMN place ADD GENERATED ALWAYS AS IDENTITY (
    SEQUENCE NAME public.outbox_place_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);

CREATE TABLE public.outbox_state (
    one boolean DEFAULT true NOT NULL,
    format integer DEFAULT 1 NOT NULL,
    outbox_id text DEFAULT gen_random_uuid() NOT NULL,
    name text DEFAULT ''::text NOT NULL,
    log_id text DEFAULT ''::text NOT NULL,
    next_offset bigint DEFAULT 0 NOT NULL,
    deleted_offset bigint DEFAULT '-1'::integer NOT NULL,
    last_entry text DEFAULT ''::text NOT NULL,
    pinned_to text DEFAULT ''::text NOT NULL,
    CONSTRAINT outbox_state_one_check CHECK (one)
);

CREATE VIEW public.outbox_status AS
 SELECT count(*) AS unsent,
    (COALESCE(EXTRACT(epoch FROM (clock_timestamp() - min(open.created_at))), (0)::numeric))::bigint AS oldest_unsent_seconds,
    count(open.refusal) AS refused,
    ( SELECT count(*) AS count
           FROM public.outbox_lost) AS lost
   FROM ( SELECT outbox.created_at,
            outbox.refusal
           FROM public.outbox
          WHERE (outbox.sent_at IS NULL)
        UNION ALL
         SELECT outbox.created_at,
            outbox.refusal
           FROM public.outbox
          WHERE (outbox.erases AND (outbox.erased_at IS NULL) AND (outbox.sent_at IS NOT NULL))) open;

INSERT INTO public.outbox (id, stream, message, created_at, sent_at, log_offset, refusal, refused_at, place, written_in, tag, erases, erased_at) OVERRIDING SYSTEM VALUE VALUES (1, 'invoice-1', '{"id": "e1"}', '2027-01-01 17:13:27.463496+00', '2027-01-01 17:13:33.423669+00', 61, NULL, NULL, 6, '731', '57f57bc05ee2', false, NULL);
INSERT INTO public.outbox (id, stream, message, created_at, sent_at, log_offset, refusal, refused_at, place, written_in, tag, erases, erased_at) OVERRIDING SYSTEM VALUE VALUES (2, 'invoice-1', 'sent 日本語 🎈', '2027-01-01 17:13:27.467719+00', '2027-01-01 17:13:33.423669+00', 62, NULL, NULL, 7, '731', '16c12cd86837', false, NULL);
INSERT INTO public.outbox (id, stream, message, created_at, sent_at, log_offset, refusal, refused_at, place, written_in, tag, erases, erased_at) OVERRIDING SYSTEM VALUE VALUES (4, 'invoice-3', 'erased in the log', '2027-01-01 17:13:27.467834+00', '2027-01-01 17:13:33.423669+00', 64, NULL, NULL, 9, '731', 'ca7c780ce006', false, NULL);
INSERT INTO public.outbox (id, stream, message, created_at, sent_at, log_offset, refusal, refused_at, place, written_in, tag, erases, erased_at) OVERRIDING SYSTEM VALUE VALUES (5, 'invoice-4', 'to be erased', '2027-01-01 17:13:27.467862+00', '2027-01-01 17:13:33.423669+00', 65, NULL, NULL, 10, '731', 'a53f293c7409', false, NULL);
INSERT INTO public.outbox (id, stream, message, created_at, sent_at, log_offset, refusal, refused_at, place, written_in, tag, erases, erased_at) OVERRIDING SYSTEM VALUE VALUES (6, 'invoice-2', 'request 4712', '2027-01-01 17:13:27.480738+00', '2027-01-01 17:13:33.423669+00', 66, NULL, NULL, 12, '732', 'd218dc1d8181', true, '2027-01-01 17:13:33.67128+00');
INSERT INTO public.outbox (id, stream, message, created_at, sent_at, log_offset, refusal, refused_at, place, written_in, tag, erases, erased_at) OVERRIDING SYSTEM VALUE VALUES (7, 'invoice-1', 'sent, not marked', '2027-01-01 17:13:40.964041+00', NULL, NULL, NULL, NULL, 15, '740', 'ecac7f402510', false, NULL);
INSERT INTO public.outbox (id, stream, message, created_at, sent_at, log_offset, refusal, refused_at, place, written_in, tag, erases, erased_at) OVERRIDING SYSTEM VALUE VALUES (8, 'invoice-3', '', '2027-01-01 17:13:40.965267+00', NULL, NULL, NULL, NULL, 16, '740', '70688273f8d2', true, NULL);
INSERT INTO public.outbox (id, stream, message, created_at, sent_at, log_offset, refusal, refused_at, place, written_in, tag, erases, erased_at) OVERRIDING SYSTEM VALUE VALUES (9, 'invoice-1', 'unsent', '2027-01-01 17:13:47.838908+00', NULL, NULL, NULL, NULL, 18, '747', 'bd7f1992d091', false, NULL);
INSERT INTO public.outbox (id, stream, message, created_at, sent_at, log_offset, refusal, refused_at, place, written_in, tag, erases, erased_at) OVERRIDING SYSTEM VALUE VALUES (10, 'invoice-4', '', '2027-01-01 17:13:47.852813+00', NULL, NULL, NULL, NULL, 20, '748', 'c8d723335acd', true, NULL);
INSERT INTO public.outbox (id, stream, message, created_at, sent_at, log_offset, refusal, refused_at, place, written_in, tag, erases, erased_at) OVERRIDING SYSTEM VALUE VALUES (11, 'invoice-4', 'behind an unsent erasure', '2027-01-01 17:13:47.858074+00', NULL, NULL, NULL, NULL, 22, '749', '1a8fccbbcb55', false, NULL);

INSERT INTO public.outbox_state (one, format, outbox_id, name, log_id, next_offset, deleted_offset, last_entry, pinned_to) VALUES (true, 2, 'cdde3ceb-0555-43b8-9400-9a74389e3b3e', 'shop', 'e299bd8a-e686-44a4-928a-de3351096659', 67, -1, 'e299bd8a-e686-44a4-928a-de3351096659 66@1798823448224', 'shop.public.outbox on server 7725888535338282745');

SELECT pg_catalog.setval('public.outbox_id_seq', 11, true);

SELECT pg_catalog.setval('public.outbox_place_seq', 22, true);

ALTER TABLE ONLY public.outbox_lost
    ADD CONSTRAINT outbox_lost_pkey PRIMARY KEY (id, tag);

ALTER TABLE ONLY public.outbox
    ADD CONSTRAINT outbox_pkey PRIMARY KEY (id);

ALTER TABLE ONLY public.outbox_state
    ADD CONSTRAINT outbox_state_pkey PRIMARY KEY (one);

CREATE INDEX outbox_erasing ON public.outbox USING btree (place) WHERE (erases AND (erased_at IS NULL));

CREATE INDEX outbox_of_stream ON public.outbox USING btree (stream) WHERE (sent_at IS NOT NULL);

CREATE INDEX outbox_refused ON public.outbox USING btree (refused_at) WHERE (refusal IS NOT NULL);

CREATE INDEX outbox_sent ON public.outbox USING btree (sent_at) WHERE (sent_at IS NOT NULL);

CREATE INDEX outbox_unsent ON public.outbox USING btree (place) WHERE (sent_at IS NULL);

CREATE CONSTRAINT TRIGGER number_at_commit AFTER INSERT ON public.outbox DEFERRABLE INITIALLY DEFERRED FOR EACH ROW WHEN ((new.written_in = pg_current_xact_id())) EXECUTE FUNCTION public.outbox_number();

REVOKE ALL ON FUNCTION public.outbox_erase(stream text, reason text) FROM PUBLIC;

REVOKE ALL ON FUNCTION public.outbox_number() FROM PUBLIC;

GRANT SELECT ON SEQUENCE public.outbox_place_seq TO PUBLIC;

