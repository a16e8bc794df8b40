# shellcheck shell=bash
# Installs the programs that the tests use, on Debian as root. bin/test sources this file.
# A program that cannot be installed is reported, and the tests that need it are skipped.

has() { PATH=$PATH:/usr/sbin:/sbin command -v "$1" > /dev/null; }
has_jdk() { bin/caxton --print-java-home > /dev/null 2>&1; }

apt_get() {
  if [[ -z ${lists_updated:-} ]]; then
    apt-get update -q || say "apt-get update failed; using the package lists that are already here"
    lists_updated=1
  fi
  DEBIAN_FRONTEND=noninteractive apt-get -y -q --no-install-recommends "$@"
}

# Each argument is PROGRAM:PACKAGE.
install_packages() {
  local item
  for item in "$@"; do
    has "${item%%:*}" || apt_get install "${item#*:}" || say "could not install ${item#*:}"
  done
}

# Takes only the given programs from package $1, because installing it would start a service.
unpack_programs() {
  local package=$1
  shift
  has "$1" || (cd "$(mktemp -d)" && apt_get download "$package" &&
    dpkg-deb --fsys-tarfile "$package"_*.deb |
    tar -x -C /usr/local/bin --no-same-owner --strip-components=3 --wildcards "${@/#/./usr/*bin/}" &&
    rm -r "$PWD") || say "could not install $package"
}

# Installs the conda-forge package $2 in target/test-tools/$1, where bin/test looks for program $1.
install_conda() {
  local prefix=$PWD/target/test-tools/$1
  [[ -x $prefix/bin/$1 && $(cat "$prefix/installed" 2> /dev/null) == "$2" ]] ||
    { has micromamba && rm -rf "$prefix" && micromamba create -q -y -p "$prefix" -c conda-forge "$2" &&
      echo "$2" > "$prefix/installed"; } ||
    say "could not install $2 from conda-forge, which needs micromamba"
}

has_python() { python3 -c 'import sys, ensurepip; sys.exit(sys.version_info < (3, 15))' 2> /dev/null; }
has_node() { has npm && node -e 'process.exitCode = +(parseInt(process.versions.node) < 26)'; }

# Debian's Python and Node.js are too old for the SDKs.
use_installed_runtimes() {
  has_python || PATH=$PWD/target/test-tools/python3/bin:$PATH
  has_node || PATH=$PWD/target/test-tools/node/bin:$PATH
}

# $1 is the tier.
install_test_tools() {
  local package
  if [[ $(id -u) == 0 ]] && has apt-get; then
    for package in openjdk-25-jdk-headless temurin-25-jdk; do
      has_jdk || apt_get install "$package" || true
    done
    install_packages gcc:gcc flock:util-linux xz:xz-utils openssl:openssl shellcheck:shellcheck
    unpack_programs prometheus prometheus promtool
    if [[ $1 == long ]]; then
      install_packages ip:iproute2 nft:nftables mkfs.ext4:e2fsprogs mkfs.xfs:xfsprogs losetup:mount \
        systemctl:systemd chromium:chromium curl:curl jq:jq zsh:zsh fish:fish git:git
      unpack_programs etcd-server etcd
      unpack_programs nginx nginx
    fi
  else
    say "not installing system packages, because that needs root on Debian or Ubuntu"
  fi
  if ! has_jdk; then
    install_conda javac 'openjdk=25'
    export JAVA_HOME=$PWD/target/test-tools/javac/lib/jvm
  fi
  has_python || install_conda python3 'python=3.15'
  has_node || install_conda node 'nodejs=26'
  use_installed_runtimes
  has actionlint || install_conda actionlint actionlint
  if [[ $1 == long ]]; then
    # Debian's rclone is too old to serve a bucket. MinIO adds Object Lock, policies and STS.
    install_conda rclone 'rclone>=1.65'
    install_conda minio minio-server
    install_conda helm kubernetes-helm
    install_conda docker-compose docker-compose
    install_conda node 'nodejs=26'
    mkdir -p target/test-tools/walkthrough
    cp docs/examples/{package.json,.npmrc} target/test-tools/walkthrough/
    npm install --prefix target/test-tools/walkthrough --no-audit --no-fund --ignore-scripts ||
      say "could not install the npm packages of docs/examples"
  fi
}
