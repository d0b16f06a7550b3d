#!/bin/sh
# Fills the folder $1 with a small Debian for chroot: Highlander from $2, Java from $3, and the programs that follow.
# It has only copies, so nothing that runs there, and no removal of the folder, reaches this machine's files.
# Its zone is Asia/Kathmandu, although its /etc/timezone says UTC, and its locale is German in Latin-1.
set -eu
umask 022
mkdir "$1"
cd "$1"
highlander=$2 java=$3
shift 3

mkdir -p usr/bin usr/sbin usr/lib/locale usr/lib64 usr/local/bin usr/share/zoneinfo/Asia opt/java etc/default etc/pam.d etc/security \
  etc/cron.d run var/spool/cron/crontabs proc dev root home/app home/closed
mkdir -m 1777 tmp out
for folder in bin sbin lib lib64; do
  ln -s "usr/$folder" "$folder"
done
ln -s ../run var/run

for name in "$@" sh bash base64 cat cksum cut date dirname echo env getent grep head id kill locale ls mkdir mktemp mv nice od prlimit \
  readlink rm sed setpriv setsid sleep sort stat test touch tr wc xargs; do
  cp -L "$(bash -c 'type -P "$0"' "$name")" usr/bin
done
cp -R "$highlander" opt/highlander
(cd "$java" && find -L bin/java lib conf release -type f ! -name src.zip -exec cp -L --parents -t "$OLDPWD/opt/java" {} +)
ln -s ../../opt/highlander/bin/highlander ../../opt/java/bin/java usr/bin
for module in /usr/lib/*/security/pam_env.so /usr/lib/*/security/pam_limits.so /usr/lib/*/security/pam_unix.so; do
  cp --parents "$module" .
done
ldd usr/bin/* usr/lib/*/security/*.so opt/java/lib/server/libjvm.so opt/java/lib/libzip.so 2>/dev/null |
  grep -oE '[[:space:]]/(usr/)?lib[^ ]+' | sort -u | while read -r library; do
  mkdir -p ".${library%/*}"
  cp -L "$library" ".$library"
done
mknod -m 666 dev/null c 1 3
mknod -m 666 dev/random c 1 8
mknod -m 666 dev/urandom c 1 9
ln -s ../proc/self/fd/0 dev/stdin

cp -L /usr/share/zoneinfo/Asia/Kathmandu usr/share/zoneinfo/Asia
ln -s ../usr/share/zoneinfo/Asia/Kathmandu etc/localtime
echo Etc/UTC >etc/timezone
cp -R /usr/lib/locale/C.* usr/lib/locale
localedef -f ISO-8859-1 -i de_DE "$PWD/usr/lib/locale/de_DE.ISO-8859-1"
printf '%s\n' LANG=de_DE.ISO-8859-1 'LANGUAGE="de:en"' LC_MONETARY=C.UTF-8 >etc/default/locale

printf '%s\n' root:x:0:0::/root:/bin/sh app:x:1500:1500::/home/app:/bin/bash closed:x:1501:1500::/home/closed:/bin/sh \
  gone:x:1502:1500::/tmp:/bin/sh >etc/passwd
printf '%s\n' root:x:0: app:x:1500: backup:x:34:app >etc/group
printf '%s\n' 'root:*:19000:0:99999:7:::' 'app:*:19000:0:99999:7:::' 'closed:*:19000:0:99999:7:::' 'gone:*:19000:0:99999:7::1:' >etc/shadow
chown 1500:1500 home/app
chmod 700 home/closed
echo "127.0.0.1 localhost $(uname -n)" >etc/hosts
echo 'hosts: files' >etc/nsswitch.conf

# These are the rules of Debian's package, without pam_loginuid, which a container may forbid.
cat >etc/pam.d/cron <<'END'
auth required pam_unix.so
account required pam_unix.so
session required pam_env.so
session required pam_env.so envfile=/etc/default/locale
session required pam_limits.so
END
touch etc/crontab etc/environment etc/security/pam_env.conf etc/security/limits.conf

# Each mail becomes a file, whose first line has the arguments.
cat >usr/sbin/sendmail <<'END'
#!/bin/sh
file=$(mktemp -p /out) && { echo "$*" && cat; } >"$file" && mv "$file" "$file.mail"
END
chmod 755 usr/sbin/sendmail
