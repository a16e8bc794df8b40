#!/bin/sh
# Becomes the first process of a container, in a new mount namespace:
#   container.sh IMAGE ro|rw [SOURCE TARGET OPTIONS]... -- COMMAND...
# This machine's /usr takes the place of the base image.
set -eu
image=$1 mode=$2
shift 2
mount --bind "$image" "$image"
cd "$image"
mount --bind -o ro /usr usr
mount -t proc proc proc
mount -t tmpfs -o mode=755 tmpfs dev
cp -a /dev/null /dev/zero /dev/random /dev/urandom dev
while [ "$1" != -- ]; do
  if [ -d "$1" ]; then mkdir -p ".$2"; else mkdir -p ".${2%/*}" && touch ".$2"; fi
  mount --bind -o "$3" "$1" ".$2"
  shift 3
done
shift
mount -o "remount,bind,$mode" "$image"
exec chroot . "$@"
