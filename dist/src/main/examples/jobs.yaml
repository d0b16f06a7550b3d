# The jobs of highlander-agent. Give all machines the same file.
# After a change: highlander agent --check /etc/highlander/jobs.yaml && systemctl reload highlander-agent
#
#jobs:
#  mail-relay:
#    command: [/usr/local/bin/mail-relay, --batch, "10"]
#    restart: always                 # a daemon
#  report:
#    shell: curl -fsS http://localhost:8080/report
#    schedule: "30 2 * * *"
#    zone: Europe/Berlin
#    time-limit: 1h
