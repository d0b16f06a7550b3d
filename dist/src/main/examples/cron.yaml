# The jobs of highlander-cron. Give all machines the same file, and keep its mode 600, because crontabs hold passwords.
# To add a crontab, as root: crontab -l -u app | highlander agent --import --user app - >>/etc/highlander/cron.yaml
# After a change: highlander agent --check /etc/highlander/cron.yaml && systemctl reload highlander-cron
