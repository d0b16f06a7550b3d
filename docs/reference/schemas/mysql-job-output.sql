-- highlander schema --database mysql --job-output
create table highlander_output (
  key_id varchar(64) not null primary key,
  version_kept varchar(40) not null,
  retained_ms bigint not null,
  bytes_kept mediumblob not null
) engine=InnoDB;
