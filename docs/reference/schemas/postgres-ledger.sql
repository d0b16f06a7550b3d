-- highlander schema --grant-to app
create table if not exists "public"."highlander_ledger" (
    classid integer not null, -- the lock: as in pg_locks
    objid integer not null,
    objsubid integer not null, -- 1 and 2 as in pg_locks, 0 in the row of the namespace
    token bigint not null, -- of the namespace: where those begin
    term bigint, -- of the namespace: the last token before a restore
    key text, -- of the namespace: the OID of this table
    node text,
    run uuid,
    address text,
    lease_millis integer not null, -- of the namespace: the longest that a node may have
    system_id bigint, -- the history in which it was written; of the namespace: in which it is
    timeline bigint,
    started timestamp with time zone, -- of the namespace: since when it is open there
    ended timestamp with time zone,
    how text,
    reason text,
    primary key (classid, objid, objsubid, token),
    check (lease_millis between 500 and 3600000),
    check ((system_id is null) = (timeline is null)),
    check ((how is null) = (ended is null) and how in ('clean', 'lost')),
    check (case objsubid when 0 then classid = 0 and objid = 0 and how is null
        else objsubid in (1, 2) and token > 0 and term is not null and key is not null and node is not null
            and run is not null and timeline is not null and started is not null end)
);
create unique index if not exists "highlander_ledger_namespace" on "public"."highlander_ledger" (objsubid) where objsubid = 0;
create index if not exists "highlander_ledger_ended" on "public"."highlander_ledger" (ended) where ended is not null;
comment on table "public"."highlander_ledger" is 'Which node held which key of Highlander, and how each term ended. Nodes start by what it says: change nothing here while they run.';
insert into "public"."highlander_ledger" as l (classid, objid, objsubid, token, lease_millis) values (0, 0, 0, 0, 10000)
    on conflict (objsubid) where objsubid = 0 do update set lease_millis = greatest(l.lease_millis, excluded.lease_millis);
grant usage on schema "public" to "app";
grant select, insert, update, delete on "public"."highlander_ledger" to "app";
create table if not exists "public"."highlander_runs" (
    classid integer not null, -- the lock: as in pg_locks
    objid integer not null,
    objsubid integer not null,
    token bigint not null, -- of the term
    key text not null,
    node text not null,
    began timestamp with time zone not null,
    ended timestamp with time zone not null,
    status integer,
    succeeded boolean not null,
    primary key (classid, objid, objsubid, token)
);
comment on table "public"."highlander_runs" is 'How the runs of commands ended that need a key of Highlander.';
grant usage on schema "public" to "app";
grant select, insert, update, delete on "public"."highlander_runs" to "app";
create table if not exists "public"."highlander_notes" (
    namespace text not null, -- its hash
    id uuid not null,
    note text not null,
    primary key (namespace, id)
);
comment on table "public"."highlander_notes" is 'What nodes of Highlander are told when they start, such as that a key is paused.';
grant usage on schema "public" to "app";
grant select, insert, update, delete on "public"."highlander_notes" to "app";
create table if not exists "public"."highlander_ticks" (
    namespace text,
    key text,
    schedule text,
    tick timestamptz not null,
    token bigint not null, -- of the latest term
    node text not null,
    primary key (namespace, key, schedule)
);
comment on table "public"."highlander_ticks" is 'The latest tick of each cron schedule that runs as a singleton of Highlander.';
grant usage on schema "public" to "app";
grant select, insert, update, delete on "public"."highlander_ticks" to "app";
create table if not exists "public"."highlander_jobs" (
    namespace text not null, -- its hash
    id uuid not null,
    record text not null,
    primary key (namespace, id)
);
comment on table "public"."highlander_jobs" is 'The next tick and the latest runs of each job of Highlander.';
grant usage on schema "public" to "app";
grant select, insert, update, delete on "public"."highlander_jobs" to "app";
