-- Written by the real 0.2.0 on Postgres 15, with the clocks set back and the transaction ids in their second epoch. Its command ran
-- "café relay" twice, a pause and a drain, each with --ledger and on SQL tables. With the ledger, it ran "backup" with --once-per,
-- and a Spring application ran the yearly job "reports" with catchUp.
-- This is the output of "pg_dump --inserts --no-owner --no-privileges", without comments and settings.
CREATE TABLE public.highlander_key (
    key_id character varying(64) NOT NULL,
    holder character varying(36) NOT NULL,
    token bigint NOT NULL,
    name character varying(1000) NOT NULL
);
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
CREATE TABLE public.highlander_message (
    sender character varying(36) NOT NULL,
    number_sent bigint NOT NULL,
    namespace_id character varying(64) NOT NULL,
    text_sent character varying(4000) NOT NULL
);
CREATE TABLE public.highlander_node (
    run_id character varying(36) NOT NULL,
    beat bigint NOT NULL,
    freed bigint NOT NULL,
    lease_ms bigint NOT NULL,
    name character varying(200) NOT NULL
);
CREATE TABLE public.highlander_note (
    namespace_id character varying(64) NOT NULL,
    note_id character varying(36) NOT NULL,
    text_kept character varying(4000) NOT NULL
);
CREATE TABLE public.highlander_notes (
    namespace text NOT NULL,
    id uuid NOT NULL,
    note text NOT NULL
);
COMMENT ON TABLE public.highlander_notes IS 'What nodes of Highlander are told when they start, such as that a key is paused.';
CREATE TABLE public.highlander_runs (
    classid integer NOT NULL,
    objid integer NOT NULL,
    objsubid integer NOT NULL,
    token bigint NOT NULL,
    key text NOT NULL,
    node text NOT NULL,
    began timestamp with time zone NOT NULL,
    ended timestamp with time zone NOT NULL,
    status integer,
    succeeded boolean NOT NULL
);
COMMENT ON TABLE public.highlander_runs IS 'How the runs of commands ended that need a key of Highlander.';
CREATE TABLE public.highlander_server (
    id integer NOT NULL,
    settled character varying(200) NOT NULL,
    longest_lease_ms bigint NOT NULL
);
CREATE TABLE public.highlander_ticks (
    namespace text NOT NULL,
    key text NOT NULL,
    schedule text NOT NULL,
    tick timestamp with time zone NOT NULL,
    token bigint NOT NULL,
    node text NOT NULL
);
INSERT INTO public.highlander_key VALUES ('b1ad7e5b38d72c3ce11926fecdcff5ffef19b6c651cc915287bf335bca70c32a', '-', 1577836907938, 'caf\u00e9 relay');
INSERT INTO public.highlander_ledger VALUES (0, 0, 0, 0, NULL, NULL, NULL, NULL, NULL, 10000, 7727437532828051003, 1, '2019-12-31 23:59:46.361367+00', NULL, NULL, NULL);
INSERT INTO public.highlander_ledger VALUES (814183398, -488751738, 1, 4294968061, 1, 'reports', 'node-a', '9adfa330-e4f2-4931-89ac-fd8b50c0e58b', '127.0.0.1', 10000, 7727437532828051003, 1, '2019-12-31 23:59:46.676212+00', '2020-01-01 00:00:03.418483+00', 'clean', 'closed');
INSERT INTO public.highlander_ledger VALUES (-1314029989, 953625660, 1, 4294968128, 1, 'café relay', 'node-ä', '5721fec5-3482-4170-a721-9edf620a0e05', '127.0.0.1', 10000, 7727437532828051003, 1, '2020-01-01 00:00:24.1663+00', '2020-01-01 00:00:25.427437+00', 'clean', 'completed');
INSERT INTO public.highlander_ledger VALUES (-1314029989, 953625660, 1, 4294968148, 2, 'café relay', 'node-b', 'b5b1fbbb-1086-49cd-b51b-be4aaf3ead56', '127.0.0.1', 10000, 7727437532828051003, 1, '2020-01-01 00:00:36.556579+00', '2020-01-01 00:00:38.508153+00', 'clean', 'completed');
INSERT INTO public.highlander_ledger VALUES (1355266583, -1260168119, 1, 4294968176, 1, 'backup', 'node-a', '9ddbd220-d2aa-4e99-9544-3ea75bc0bc14', '127.0.0.1', 10000, 7727437532828051003, 1, '2020-01-01 00:00:55.079806+00', '2020-01-01 00:00:57.135009+00', 'clean', 'completed');
INSERT INTO public.highlander_message VALUES ('7bd00559-101e-4822-989e-d49c706c689f', 1, '58d64e883155fceb816fab955fce229dc6c012905f560dc3809494a900b24c66', 'standstill key backup-paused 1577836915790 lasting anna+on+vm');
INSERT INTO public.highlander_message VALUES ('7bd00559-101e-4822-989e-d49c706c689f', 2, '58d64e883155fceb816fab955fce229dc6c012905f560dc3809494a900b24c66', 'standstill key backup-paused 1577836915790 lasting anna+on+vm');
INSERT INTO public.highlander_message VALUES ('7bd00559-101e-4822-989e-d49c706c689f', 3, '58d64e883155fceb816fab955fce229dc6c012905f560dc3809494a900b24c66', 'standstill key backup-paused 1577836915790 lasting anna+on+vm');
INSERT INTO public.highlander_message VALUES ('7bd00559-101e-4822-989e-d49c706c689f', 4, '58d64e883155fceb816fab955fce229dc6c012905f560dc3809494a900b24c66', 'standstill key backup-paused 1577836915790 lasting anna+on+vm');
INSERT INTO public.highlander_message VALUES ('7bd00559-101e-4822-989e-d49c706c689f', 5, '58d64e883155fceb816fab955fce229dc6c012905f560dc3809494a900b24c66', 'standstill key backup-paused 1577836915790 lasting anna+on+vm');
INSERT INTO public.highlander_message VALUES ('5b0feb91-5afe-4293-8b84-fdf6cd78dfde', 1, '58d64e883155fceb816fab955fce229dc6c012905f560dc3809494a900b24c66', 'standstill node web-1 1577836925754 lasting anna+on+vm');
INSERT INTO public.highlander_message VALUES ('5b0feb91-5afe-4293-8b84-fdf6cd78dfde', 2, '58d64e883155fceb816fab955fce229dc6c012905f560dc3809494a900b24c66', 'standstill node web-1 1577836925754 lasting anna+on+vm');
INSERT INTO public.highlander_message VALUES ('5b0feb91-5afe-4293-8b84-fdf6cd78dfde', 3, '58d64e883155fceb816fab955fce229dc6c012905f560dc3809494a900b24c66', 'standstill node web-1 1577836925754 lasting anna+on+vm');
INSERT INTO public.highlander_message VALUES ('5b0feb91-5afe-4293-8b84-fdf6cd78dfde', 4, '58d64e883155fceb816fab955fce229dc6c012905f560dc3809494a900b24c66', 'standstill node web-1 1577836925754 lasting anna+on+vm');
INSERT INTO public.highlander_message VALUES ('5b0feb91-5afe-4293-8b84-fdf6cd78dfde', 5, '58d64e883155fceb816fab955fce229dc6c012905f560dc3809494a900b24c66', 'standstill node web-1 1577836925754 lasting anna+on+vm');
INSERT INTO public.highlander_note VALUES ('58d64e883155fceb816fab955fce229dc6c012905f560dc3809494a900b24c66', '27b14d31-adb6-385d-bd88-4dd830ea7553', 'standstill key backup-paused 1577836915790 lasting anna+on+vm');
INSERT INTO public.highlander_note VALUES ('58d64e883155fceb816fab955fce229dc6c012905f560dc3809494a900b24c66', 'b8ba0cca-7525-331e-9dbd-eb1d3a8e92ff', 'standstill node web-1 1577836925754 lasting anna+on+vm');
INSERT INTO public.highlander_notes VALUES ('fc7cb8c212ba7349', '27b14d31-adb6-385d-bd88-4dd830ea7553', 'standstill key backup-paused 1577836864903 lasting anna+on+vm');
INSERT INTO public.highlander_notes VALUES ('fc7cb8c212ba7349', 'b8ba0cca-7525-331e-9dbd-eb1d3a8e92ff', 'standstill node web-1 1577836874584 lasting anna+on+vm');
INSERT INTO public.highlander_runs VALUES (-1314029989, 953625660, 1, 4294968128, 'café relay', 'node-ä', '2020-01-01 00:00:25.026418+00', '2020-01-01 00:00:25.701418+00', 0, true);
INSERT INTO public.highlander_runs VALUES (-1314029989, 953625660, 1, 4294968148, 'café relay', 'node-b', '2020-01-01 00:00:38.01427+00', '2020-01-01 00:00:39.13927+00', 0, true);
INSERT INTO public.highlander_runs VALUES (1355266583, -1260168119, 1, 4294968176, 'backup', 'node-a', '2020-01-01 00:00:55.459+00', '2020-01-01 00:00:57.110974+00', 0, true);
INSERT INTO public.highlander_server VALUES (1, '20191231235919264998', 10000);
INSERT INTO public.highlander_ticks VALUES ('default', 'reports', 'yearly() 0 0 0 1 1 * UTC', '2020-01-01 00:00:00.011468+00', 4294968061, 'node-a');
ALTER TABLE ONLY public.highlander_key
    ADD CONSTRAINT highlander_key_pkey PRIMARY KEY (key_id);
ALTER TABLE ONLY public.highlander_ledger
    ADD CONSTRAINT highlander_ledger_pkey PRIMARY KEY (classid, objid, objsubid, token);
ALTER TABLE ONLY public.highlander_message
    ADD CONSTRAINT highlander_message_pkey PRIMARY KEY (sender, number_sent);
ALTER TABLE ONLY public.highlander_node
    ADD CONSTRAINT highlander_node_pkey PRIMARY KEY (run_id);
ALTER TABLE ONLY public.highlander_note
    ADD CONSTRAINT highlander_note_pkey PRIMARY KEY (namespace_id, note_id);
ALTER TABLE ONLY public.highlander_notes
    ADD CONSTRAINT highlander_notes_pkey PRIMARY KEY (namespace, id);
ALTER TABLE ONLY public.highlander_runs
    ADD CONSTRAINT highlander_runs_pkey PRIMARY KEY (classid, objid, objsubid, token);
ALTER TABLE ONLY public.highlander_server
    ADD CONSTRAINT highlander_server_pkey PRIMARY KEY (id);
ALTER TABLE ONLY public.highlander_ticks
    ADD CONSTRAINT highlander_ticks_pkey PRIMARY KEY (namespace, key, schedule);
CREATE INDEX highlander_key_holder ON public.highlander_key USING btree (holder);
CREATE INDEX highlander_ledger_ended ON public.highlander_ledger USING btree (ended) WHERE (ended IS NOT NULL);
CREATE UNIQUE INDEX highlander_ledger_namespace ON public.highlander_ledger USING btree (objsubid) WHERE (objsubid = 0);
