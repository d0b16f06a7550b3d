-- highlander schema --database mysql
create table highlander_node (
  run_id varchar(36) not null primary key,
  beat bigint not null,
  freed bigint not null,
  lease_ms bigint not null,
  name varchar(200) not null
) engine=InnoDB;

create table highlander_key (
  key_id varchar(64) not null primary key,
  holder varchar(36) not null,
  token bigint not null,
  name varchar(1000) not null
) engine=InnoDB;

create index highlander_key_holder on highlander_key (holder);

create table highlander_server (
  id integer not null primary key,
  settled varchar(200) not null,
  longest_lease_ms bigint not null
) engine=InnoDB;

create table highlander_message (
  sender varchar(36) not null,
  number_sent bigint not null,
  namespace_id varchar(64) not null,
  text_sent varchar(4000) not null,
  primary key (sender, number_sent)
) engine=InnoDB;

create table highlander_note (
  namespace_id varchar(64) not null,
  note_id varchar(36) not null,
  text_kept varchar(4000) not null,
  primary key (namespace_id, note_id)
) engine=InnoDB;

create table highlander_job (
  namespace_id varchar(64) not null,
  job_id varchar(36) not null,
  text_kept varchar(4000) not null,
  primary key (namespace_id, job_id)
) engine=InnoDB;

create table highlander_announcement (
  key_id varchar(64) not null primary key,
  holder varchar(36) not null,
  token bigint not null,
  processes varchar(1000) not null
) engine=InnoDB;

insert into highlander_server (id, settled, longest_lease_ms) values (1, '-', 10000);
