#!/bin/bash
# boot.sh NAME ROOT FILES boots systemd as the first process of new namespaces.
#
# The machine sees this system's programs and /etc through overlays, so all that it writes stays in its own memory.
# ROOT is an empty folder. The folder FILES is copied over the machine's root.
set -euo pipefail
name=$1 root=$2 files=$3
[ $$ = 1 ] || { echo "boot.sh must be the first process of new namespaces" >&2; exit 1; }
umask 022

mount -t tmpfs -o mode=755 tmpfs "$root"
cd "$root"
mkdir -p dev proc root run sys tmp var/{lib,log,tmp}
chmod 1777 tmp var/tmp
ln -s ../run var/run

for folder in usr etc bin sbin lib lib64; do
  if [ -L /$folder ]; then
    cp -P /$folder .
  elif [ -d /$folder ]; then
    mkdir -p $folder .layers/$folder/{upper,work}
    mount -t overlay -o "lowerdir=/$folder,upperdir=.layers/$folder/upper,workdir=.layers/$folder/work" overlay $folder
  fi
done

# Nothing that this system has installed or enabled may start, except for the journal and memcached.
units=lib/systemd/system
for folder in $units $units-generators etc/systemd etc/mirrornet usr/local; do
  mkdir -p $folder
  mount -t tmpfs -o mode=755 tmpfs $folder
done
cp -L /$units/{sysinit,basic,sockets,multi-user,network-online,shutdown}.target $units
cp -L /$units/{systemd-journald.socket,systemd-journald.service,memcached.service} $units
mkdir -p etc/systemd/system/multi-user.target.wants run/memcached
ln -s /$units/{systemd-journald,memcached}.service etc/systemd/system/multi-user.target.wants

rm -f etc/{hosts,hostname,resolv.conf,machine-id,fstab}
cp -R "$files"/{etc,root} .
echo "$name" >etc/hostname
tr -d - </proc/sys/kernel/random/uuid >etc/machine-id

# The kernel's settings and devices stay out of reach.
mount -t proc proc proc
mount --bind -o ro proc/sys proc/sys
mount -t sysfs -o ro sysfs sys
mount -t cgroup2 cgroup2 sys/fs/cgroup
mount -t tmpfs -o mode=755 tmpfs dev
cp -a /dev/{null,zero,full,random,urandom,tty} dev
mkdir dev/pts
mount -t devpts -o newinstance,ptmxmode=666 devpts dev/pts
ln -s pts/ptmx dev/ptmx

mkdir .old
pivot_root . .old
cd /
umount --lazy .old

exec setpriv --bounding-set -sys_module,-sys_time,-sys_boot,-sys_rawio,-syslog,-audit_control \
  env -i container=mirrornet-test /lib/systemd/systemd --unit=multi-user.target
