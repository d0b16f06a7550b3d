# Like jobs.yaml, for the keys since 0.4.0. That file can't have same-machine, because some of its daemons have no restart.
jobs:
  shared-rate:
    command: report
    every: 36h
    same-machine: billing
    enabled: true
  background-work:
    shell: worker &
    schedule: "@hourly"
    background: keep
  zeros:
    command: report
    schedule: "@daily"
    catch-up: 0
    time-limit: 0
    retries: 0
  worker:
    command: worker
    restart: always
    term-to: first
