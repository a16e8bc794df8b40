#!/bin/sh
# Becomes the systemd of a machine: machine.sh EMPTY-FOLDER SHARED-FOLDER, as the first process of new
# namespaces. Its files are this machine's with the changes kept in memory, and it has no units but targets.
set -eu
mount -t tmpfs tmpfs "$1"
cd "$1"
mkdir upper work root
mount -t overlay overlay -o lowerdir=/,upperdir=upper,workdir=work root
cd root
mkdir -p shared old
mount --bind "$2" shared
mount -t proc proc proc
mount --bind -o ro proc/sys proc/sys
mount -t sysfs -o ro sysfs sys
mount -t cgroup2 cgroup2 sys/fs/cgroup
for empty in dev run etc/systemd/system lib/systemd/system lib/systemd/system-generators; do
  mount -t tmpfs -o mode=755 tmpfs $empty
done
cp -a /dev/null /dev/zero /dev/full /dev/random /dev/urandom /dev/tty /dev/ptmx dev
for target in sysinit basic multi-user; do
  printf '[Unit]\nDefaultDependencies=no\nAllowIsolate=yes\n' > lib/systemd/system/$target.target
done
mkdir lib/systemd/system/service.d
printf '[Service]\nStandardOutput=append:/shared/%s.log\n' "${1##*/}" > lib/systemd/system/service.d/log.conf
pivot_root . old
umount -l /old
exec env -i container=test /lib/systemd/systemd --system --unit=multi-user.target
