-- Written by the real 0.1.0 on Postgres 15, with the clocks set back and the transaction ids in their second epoch. Its command ran
-- the key "café relay" twice with --ledger.
-- This is the output of "pg_dump --inserts --no-owner --no-privileges", without comments and settings.
CREATE TABLE public.highlander_ledger (
    classid integer NOT NULL,
    objid integer NOT NULL,
    objsubid integer NOT NULL,
    token bigint NOT NULL,
    term bigint,
    key text,
    node text,
    run uuid,
    address text,
    lease_millis integer NOT NULL,
    system_id bigint,
    timeline bigint,
    started timestamp with time zone,
    ended timestamp with time zone,
    how text,
    reason text,
    CONSTRAINT highlander_ledger_check CHECK (((system_id IS NULL) = (timeline IS NULL))),
    CONSTRAINT highlander_ledger_check1 CHECK ((((how IS NULL) = (ended IS NULL)) AND (how = ANY (ARRAY['clean'::text, 'lost'::text])))),
    CONSTRAINT highlander_ledger_check2 CHECK (
CASE objsubid
    WHEN 0 THEN ((classid = 0) AND (objid = 0) AND (how IS NULL))
    ELSE ((objsubid = ANY (ARRAY[1, 2])) AND (token > 0) AND (term IS NOT NULL) AND (key IS NOT NULL) AND (node IS NOT NULL) AND (run IS NOT NULL) AND (timeline IS NOT NULL) AND (started IS NOT NULL))
END),
    CONSTRAINT highlander_ledger_lease_millis_check CHECK (((lease_millis >= 500) AND (lease_millis <= 3600000)))
);
COMMENT ON TABLE public.highlander_ledger IS 'Which node held which key of Highlander, and how each term ended. Nodes start by what it says: change nothing here while they run.';
INSERT INTO public.highlander_ledger VALUES (0, 0, 0, 0, NULL, NULL, NULL, NULL, NULL, 10000, 7727437532828051003, 1, '2020-01-01 00:00:36.508423+00', NULL, NULL, NULL);
INSERT INTO public.highlander_ledger VALUES (-1314029989, 953625660, 1, 4294968151, 1, 'café relay', 'node-ä', '2b7c2160-d9eb-4f9b-bc6b-bb4ab626971e', '127.0.0.1', 10000, 7727437532828051003, 1, '2020-01-01 00:00:36.919317+00', '2020-01-01 00:00:38.495965+00', 'clean', 'completed');
INSERT INTO public.highlander_ledger VALUES (-1314029989, 953625660, 1, 4294968170, 2, 'café relay', 'node-b', 'b2472cf0-dd92-44e1-8b38-a62ffb5994f0', '127.0.0.1', 10000, 7727437532828051003, 1, '2020-01-01 00:00:51.784522+00', '2020-01-01 00:00:53.866772+00', 'clean', 'completed');
ALTER TABLE ONLY public.highlander_ledger
    ADD CONSTRAINT highlander_ledger_pkey PRIMARY KEY (classid, objid, objsubid, token);
CREATE INDEX highlander_ledger_ended ON public.highlander_ledger USING btree (ended) WHERE (ended IS NOT NULL);
CREATE UNIQUE INDEX highlander_ledger_namespace ON public.highlander_ledger USING btree (objsubid) WHERE (objsubid = 0);
