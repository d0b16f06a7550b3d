# PromisedJobFileTest records what these jobs mean. Never change one of them: add a job for a new key or value.
defaults:
  environment: {REGION: eu}
jobs:
  plain-daemon:
    command: relay --all
    restart: always
  plain-schedule:
    shell: report | mail
    schedule: "@daily"
  full-daemon:
    command: [relay, --all]
    user: app
    environment: {LEVEL: debug}
    environment-file: /etc/app.env
    working-directory: /srv/app
    keep-output: false
    preferred-nodes: [web-1, web-2]
    avoided-nodes: [web-3]
    grace: 20s
    on-loss: kill
    restart: on-failure
    backoff: 2s..5m
    ready-when: line:ready
    ready-timeout: 2m
    on-change: logger changed
    address: http://web.example:8080
    pod-label: role=leader
  full-schedule:
    command: report
    schedule: "*/5 * * * mon"
    zone: Europe/Berlin
    time-limit: 1h30m
    retries: 3
    retry-pause: 1m
    catch-up: 1d
    overlap: wait
    started-by-anybody: true
    ping: https://monitor.example/report
  ready-by-port:
    command: relay
    ready-when: port:8080
    restart: never
    on-loss: term
  ready-by-command:
    command: relay
    ready-when: command:test -e ready
    restart: always
  without-defaults:
    command: report
    schedule: "@hourly"
    environment: ""
    overlap: skip
  outlasting:
    command: backup
    schedule: "@daily"
    outlast: 5m
  telling:
    command: backup
    schedule: "@daily"
    mail-to: [root, ops@example.com]
    mail-on: failure
    on-failure: logger failed
