# Like jobs.yaml, for the keys since 0.4.0.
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
