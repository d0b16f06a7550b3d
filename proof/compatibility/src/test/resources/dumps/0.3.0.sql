-- Written by the real 0.3.0 on Postgres 15, with the clocks set back and the transaction ids in their second epoch. Its command ran
-- "café relay" twice, a pause, a drain and an agent with the job "export", each with --ledger and on SQL tables. With the ledger, it
-- ran "backup" with --once-per, and a Spring application ran the yearly job "reports" with catchUp.
-- This is the output of "pg_dump --inserts --no-owner --no-privileges", without comments and settings.
CREATE TABLE public.highlander_announcement (
    key_id character varying(64) NOT NULL,
    holder character varying(36) NOT NULL,
    token bigint NOT NULL,
    processes character varying(1000) NOT NULL
);
CREATE TABLE public.highlander_job (
    namespace_id character varying(64) NOT NULL,
    job_id character varying(36) NOT NULL,
    text_kept character varying(4000) NOT NULL
);
CREATE TABLE public.highlander_jobs (
    namespace text NOT NULL,
    id uuid NOT NULL,
    record text NOT NULL
);
COMMENT ON TABLE public.highlander_jobs IS 'The next tick and the latest runs of each job of Highlander.';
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
CREATE TABLE public.highlander_output (
    key_id character varying(64) NOT NULL,
    version_kept character varying(40) NOT NULL,
    retained_ms bigint NOT NULL,
    bytes_kept bytea NOT NULL
);
CREATE TABLE public.highlander_outputs (
    namespace text NOT NULL,
    id uuid NOT NULL,
    version text NOT NULL,
    retained timestamp with time zone NOT NULL,
    content bytea NOT NULL
);
COMMENT ON TABLE public.highlander_outputs IS 'The last output of each job of a Highlander agent. It may hold secrets.';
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
COMMENT ON TABLE public.highlander_ticks IS 'The latest tick of each cron schedule that runs as a singleton of Highlander.';
INSERT INTO public.highlander_job VALUES ('58d64e883155fceb816fab955fce229dc6c012905f560dc3809494a900b24c66', '88e3c739-a039-3dfd-ab53-87efb000d075', 'job-agents');
INSERT INTO public.highlander_job VALUES ('58d64e883155fceb816fab955fce229dc6c012905f560dc3809494a900b24c66', '7e5a39ed-8f88-3a70-b619-3a219c99d1c3', 'job export export 0+0+1+1+*+UTC 1609459179710 open 1640995200000 - - 0;job-success 1609459200000 1609459200000 1 succeeded 1 tick node-a 1609459179710 1609459200000 1609459200225 ;job-run 1609459200000 1609459200000 1 succeeded 1 tick node-a 1609459179710 1609459200000 1609459200225 ;job-file 39328175-5ea2;stamp 1609459179710 3 5e937d30');
INSERT INTO public.highlander_jobs VALUES ('fc7cb8c212ba7349', '88e3c739-a039-3dfd-ab53-87efb000d075', 'job-agents');
INSERT INTO public.highlander_jobs VALUES ('fc7cb8c212ba7349', '992bec46-e337-3c72-a3b7-0819109c0e91', 'job reports yearly 0+0+0+1+1+*+UTC 4294968071 open 1609459200000 - - 0;job-success 1577836800000 1577836800000 1 succeeded 1 tick node-a 4294968071 1577836800002 1577836800366 ;job-run 1577836800000 1577836800000 1 succeeded 1 tick node-a 4294968071 1577836800002 1577836800366 ;stamp 4294968071 3 ea29a094');
INSERT INTO public.highlander_jobs VALUES ('fc7cb8c212ba7349', '7e5a39ed-8f88-3a70-b619-3a219c99d1c3', 'job export export 0+0+1+1+*+UTC 4294968085 open 1609459200000 - - 0;job-success 1577836800000 1577836800000 1 succeeded 1 tick node-a 4294968085 1577836800003 1577836800671 ;job-run 1577836800000 1577836800000 1 succeeded 1 tick node-a 4294968085 1577836800003 1577836800671 ;job-file 39328175-5ea2;stamp 4294968085 3 64a7f576');
INSERT INTO public.highlander_jobs VALUES ('fc7cb8c212ba7349', '0620c1f9-912b-3b33-8584-bb5726b21c5b', 'job backup backup --once-per+24+h 4294968185 open - - - 0;job-success 1577836848646 1577836848646 1 succeeded 1 tick node-a 4294968185 1577836859241 1577836860005 ;job-run 1577836848646 1577836848646 1 succeeded 1 tick node-a 4294968185 1577836859241 1577836860005 ;stamp 4294968185 2 0baba282-6752-4194-b359-ad6627572cad');
INSERT INTO public.highlander_key VALUES ('b1ad7e5b38d72c3ce11926fecdcff5ffef19b6c651cc915287bf335bca70c32a', '-', 1577836897542, 'caf\u00e9 relay');
INSERT INTO public.highlander_key VALUES ('4b1b796037120ef65359ab262c6c2aef8ad54c42797937f8f7ac5d32c97550eb', '58d64e88-8319-8fe3-afb8-47de108f1753', 1609459179710, 'export');
INSERT INTO public.highlander_ledger VALUES (0, 0, 0, 0, NULL, '16400', NULL, NULL, NULL, 10000, 7727437532828051003, 1, '2019-12-31 23:59:49.388617+00', NULL, NULL, NULL);
INSERT INTO public.highlander_ledger VALUES (814183398, -488751738, 1, 4294968071, 1, 'reports', 'node-a', 'fc498066-66e7-4fdb-9daf-e90c3b2ae226', '127.0.0.1', 10000, 7727437532828051003, 1, '2019-12-31 23:59:50.195213+00', '2020-01-01 00:00:03.460746+00', 'clean', 'closed');
INSERT INTO public.highlander_ledger VALUES (1260091744, 923930358, 1, 4294968085, 1, 'export', 'node-a', '9a42e730-4874-4f2a-b52a-95504d64b412', '127.0.0.1', 10000, 7727437532828051003, 1, '2019-12-31 23:59:57.944809+00', '2020-01-01 00:00:13.10933+00', 'clean', 'closed');
INSERT INTO public.highlander_ledger VALUES (-1314029989, 953625660, 1, 4294968139, 1, 'café relay', 'node-ä', '09ed89a1-7381-4cdf-aea0-1a2f4758d651', '127.0.0.1', 10000, 7727437532828051003, 1, '2020-01-01 00:00:26.039271+00', '2020-01-01 00:00:27.219931+00', 'clean', 'completed');
INSERT INTO public.highlander_ledger VALUES (-1314029989, 953625660, 1, 4294968160, 2, 'café relay', 'node-b', '2db3ec4d-1122-4701-983c-552a7599f4ff', '127.0.0.1', 10000, 7727437532828051003, 1, '2020-01-01 00:00:41.772341+00', '2020-01-01 00:00:43.777363+00', 'clean', 'completed');
INSERT INTO public.highlander_ledger VALUES (1355266583, -1260168119, 1, 4294968185, 1, 'backup', 'node-a', '6b194cbe-1362-4bdb-b5a6-28ed2acfb803', '127.0.0.1', 10000, 7727437532828051003, 1, '2020-01-01 00:00:58.595085+00', '2020-01-01 00:01:00.264755+00', 'clean', 'completed');
INSERT INTO public.highlander_message VALUES ('58d64e88-ccb7-8662-8b89-c82ed5eed0e3', 2, '58d64e883155fceb816fab955fce229dc6c012905f560dc3809494a900b24c66', 'has 297b639f-9621-47d9-ad28-c40155c8ecb7 node-a 0 tell;takes 297b639f-9621-47d9-ad28-c40155c8ecb7 first ;balances 297b639f-9621-47d9-ad28-c40155c8ecb7');
INSERT INTO public.highlander_message VALUES ('58d64e88-ccb7-8662-8b89-c82ed5eed0e3', 3, '58d64e883155fceb816fab955fce229dc6c012905f560dc3809494a900b24c66', 'gone 297b639f-9621-47d9-ad28-c40155c8ecb7');
INSERT INTO public.highlander_note VALUES ('58d64e883155fceb816fab955fce229dc6c012905f560dc3809494a900b24c66', '27b14d31-adb6-385d-bd88-4dd830ea7553', 'standstill key backup-paused 1577836906533 lasting anna+on+vm;stamp 0 1 92ceb1e7-a8a7-45e3-9a58-a293e5696df5');
INSERT INTO public.highlander_note VALUES ('58d64e883155fceb816fab955fce229dc6c012905f560dc3809494a900b24c66', 'b8ba0cca-7525-331e-9dbd-eb1d3a8e92ff', 'standstill node web-1 1577836917134 lasting anna+on+vm;stamp 0 2 a810f34e-4c7b-43bc-bf75-21530b63aba2');
INSERT INTO public.highlander_notes VALUES ('fc7cb8c212ba7349', '27b14d31-adb6-385d-bd88-4dd830ea7553', 'standstill key backup-paused 1577836869590 lasting anna+on+vm;stamp 0 1 1a6f2774-d99e-42f9-a579-163de55e5232');
INSERT INTO public.highlander_notes VALUES ('fc7cb8c212ba7349', 'b8ba0cca-7525-331e-9dbd-eb1d3a8e92ff', 'standstill node web-1 1577836881587 lasting anna+on+vm;stamp 0 2 e565cfe3-ec6e-40eb-bb3c-4017fac0b98c');
INSERT INTO public.highlander_output VALUES ('4b1b796037120ef65359ab262c6c2aef8ad54c42797937f8f7ac5d32c97550eb', '1609459179710-d19fc8b69c0ed539', 1609459200264, '\x3136303934353931373937313020323032312d30312d30315430303a30303a30302e3036383833303736305a20323032312d30312d30315430303a30303a30302e3235343332303136395a206e6f64652d610a6578706f727465640a');
INSERT INTO public.highlander_outputs VALUES ('fc7cb8c212ba7349', 'b2507468-f951-3635-8fa4-90fd543ad2f0', '4294968085-3ec2748d1231bb45', '2020-01-01 00:00:00.703803+00', '\x3432393439363830383520323032302d30312d30315430303a30303a30302e3138373937333939375a20323032302d30312d30315430303a30303a30302e3639333637313534305a206e6f64652d610a6578706f727465640a');
INSERT INTO public.highlander_runs VALUES (-1314029989, 953625660, 1, 4294968139, 'café relay', 'node-ä', '2020-01-01 00:00:26.550771+00', '2020-01-01 00:00:27.643771+00', 0, true);
INSERT INTO public.highlander_runs VALUES (-1314029989, 953625660, 1, 4294968160, 'café relay', 'node-b', '2020-01-01 00:00:42.610512+00', '2020-01-01 00:00:44.227512+00', 0, true);
INSERT INTO public.highlander_runs VALUES (1355266583, -1260168119, 1, 4294968185, 'backup', 'node-a', '2020-01-01 00:00:59.368444+00', '2020-01-01 00:01:00.235444+00', 0, true);
INSERT INTO public.highlander_server VALUES (1, '20201231235920755995', 10000);
INSERT INTO public.highlander_ticks VALUES ('default', 'reports', 'yearly() 0 0 0 1 1 * UTC', '2020-01-01 00:00:00+00', 4294968071, 'node-a');
ALTER TABLE ONLY public.highlander_announcement
    ADD CONSTRAINT highlander_announcement_pkey PRIMARY KEY (key_id);
ALTER TABLE ONLY public.highlander_job
    ADD CONSTRAINT highlander_job_pkey PRIMARY KEY (namespace_id, job_id);
ALTER TABLE ONLY public.highlander_jobs
    ADD CONSTRAINT highlander_jobs_pkey PRIMARY KEY (namespace, id);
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
ALTER TABLE ONLY public.highlander_output
    ADD CONSTRAINT highlander_output_pkey PRIMARY KEY (key_id);
ALTER TABLE ONLY public.highlander_outputs
    ADD CONSTRAINT highlander_outputs_pkey PRIMARY KEY (namespace, id);
ALTER TABLE ONLY public.highlander_runs
    ADD CONSTRAINT highlander_runs_pkey PRIMARY KEY (classid, objid, objsubid, token);
ALTER TABLE ONLY public.highlander_server
    ADD CONSTRAINT highlander_server_pkey PRIMARY KEY (id);
ALTER TABLE ONLY public.highlander_ticks
    ADD CONSTRAINT highlander_ticks_pkey PRIMARY KEY (namespace, key, schedule);
CREATE INDEX highlander_key_holder ON public.highlander_key USING btree (holder);
CREATE INDEX highlander_ledger_ended ON public.highlander_ledger USING btree (ended) WHERE (ended IS NOT NULL);
CREATE UNIQUE INDEX highlander_ledger_namespace ON public.highlander_ledger USING btree (objsubid) WHERE (objsubid = 0);
