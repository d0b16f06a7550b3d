-- highlander schema --job-output --grant-to app
create table if not exists "public"."highlander_outputs" (
    namespace text not null, -- its hash
    id uuid not null,
    version text not null,
    retained timestamptz not null,
    content bytea not null,
    primary key (namespace, id)
);
comment on table "public"."highlander_outputs" is 'The last output of each job of a Highlander agent. It may hold secrets.';
grant usage on schema "public" to "app";
grant select, insert, update, delete on "public"."highlander_outputs" to "app";
