#!/bin/bash
# Caxton's one entry point: becomes the java process. In the source tree it finds a JDK and builds
# what is missing; installed (see bin/package) it has both, and writes nothing.
#
#   server config rescue inspect   io.caxton.server.Main
#   jepsen sim                     io.caxton.jepsen.Main
#   everything else                io.caxton.client.cli.Main
#
# CAXTON_JAVA         the java to use, instead of the newest JDK found
# CAXTON_SERVER_OPTS  JVM options of a server, instead of server_heap, server_gc and server_jit below
# CAXTON_OPTS         more JVM options for any command
# CAXTON_BUILD=never  run what was built, even if sources are newer
set -euo pipefail
# A service or a bare container may name no folders, or not those of the system's own tools.
export PATH=${PATH:+$PATH:}/usr/bin:/bin

jdk_min=21
server_heap="-Xms448m -Xmx960m -Xmn160m -XX:MetaspaceSize=128m"
# Chosen by the benchmark, not by taste: see docs/performance.md before you change it.
# A region is as large as the arrays of Slabs.java.
server_gc="-XX:+UseG1GC -XX:G1HeapRegionSize=4m -XX:ParallelGCThreads=1 -XX:MinHeapFreeRatio=10"
server_jit="-XX:FreqInlineSize=100 -XX:InlineSmallCode=1000 -XX:MaxInlineLevel=7"
# With trained profiles a method goes to either compiler when it is first looked at. That is after
# 512 and 65 536 calls here, about when compiling it begins to pay.
server_trained_jit="-XX:Tier0InvokeNotifyFreqLog=9 -XX:Tier0BackedgeNotifyFreqLog=12"
server_trained_jit+=" -XX:Tier2InvokeNotifyFreqLog=16 -XX:Tier2BackedgeNotifyFreqLog=18"
bench_gc="-XX:+UseParallelGC"
# An agent process of the demo.
agent_heap="-Xms16m -Xmx64m"

self=${BASH_SOURCE[0]}
while [[ -L $self ]]; do
  link=$(readlink "$self")
  case $link in /*) self=$link ;; *) self=${self%/*}/$link ;; esac
done
case $self in */*) dir=${self%/*} ;; *) dir=. ;; esac
root=$(CDPATH= cd -- "$dir/.." && pwd -P)
if [[ -x $root/java/bin/java ]]; then
  installed=1 work=$root/cache out=$root/cache lib=$root/lib
else
  installed= work=$root/target out=$root/target/caxton lib=$root/target/caxton/lib
fi
stamp=$out/built
log=$work/caxton-build.log

say() { printf 'caxton: %s\n' "$*" >&2; }

# Sets `major` to the feature version of the JDK in folder $1, or to 0. Reads a file: no JVM starts.
version_of() {
  local line
  major=0
  [[ -x $1/bin/java && -r $1/release ]] || return 0
  while read -r line; do
    if [[ $line =~ ^JAVA_VERSION=\"?(1\.)?([0-9]+) ]]; then
      major=${BASH_REMATCH[2]}
      return 0
    fi
  done < "$1/release"
}

# Sets java_home and java_major: the newest JDK; of equals, the one named first.
find_java() {
  local candidate on_path
  java_home= java_major=0
  if [[ -n ${CAXTON_JAVA:-} ]]; then
    candidate=$(readlink -f "$CAXTON_JAVA" 2>/dev/null || echo "$CAXTON_JAVA")
    candidate=${candidate%/bin/java}
    version_of "$candidate"
    if ((major >= jdk_min)); then
      java_home=$candidate java_major=$major
      return
    fi
    say "CAXTON_JAVA=$CAXTON_JAVA is not a JDK $jdk_min or newer"
    exit 1
  fi
  if [[ -n $installed ]]; then
    version_of "$root/java"
    java_home=$root/java java_major=$major
    return
  fi
  on_path=$(command -v java || true)
  [[ -z $on_path ]] || on_path=$(readlink -f "$on_path" 2>/dev/null || echo "$on_path")
  for candidate in "${JAVA_HOME:-}" "${on_path%/bin/java}" /usr/lib/jvm/* /opt/*jdk* \
    ${HOME:+"$HOME"/.sdkman/candidates/java/* "$HOME"/.jdks/*} \
    /Library/Java/JavaVirtualMachines/*/Contents/Home; do
    [[ -n $candidate && -x $candidate/bin/javac ]] || continue
    version_of "$candidate"
    if ((major > java_major)); then
      java_home=$candidate java_major=$major
    fi
  done
  if ((java_major < jdk_min)); then
    say "no JDK $jdk_min or newer found (looked at JAVA_HOME, PATH, /usr/lib/jvm)."
    say "  Debian, Ubuntu:  apt-get install openjdk-21-jdk-headless"
    say "  Fedora:          dnf install java-21-openjdk-devel"
    say "  macOS:           brew install openjdk@21"
    say "  elsewhere:       https://adoptium.net"
    exit 1
  fi
}

# True if what was built is there and no source, folder or POM changed since the build began.
fresh() {
  [[ -z $installed ]] || return 0
  [[ -e $stamp ]] || return 1
  [[ ${CAXTON_BUILD:-} != never ]] || return 0
  [[ -e $root/pom.xml ]] || return 0
  [[ -z $(find "$root"/pom.xml "$root"/*/pom.xml "$root"/*/src/main -newer "$stamp" -print -quit) ]]
}

build() {
  if ! command -v mvn > /dev/null; then
    say "building needs Maven (mvn), which is not on the PATH."
    say "  Debian, Ubuntu:  apt-get install maven"
    say "  Fedora:          dnf install maven"
    say "  macOS:           brew install maven"
    exit 1
  fi
  mkdir -p "$root/target"
  (
    # Two calls at once build once: the second waits here and then finds everything fresh.
    if command -v flock > /dev/null; then flock 9; fi
    if fresh; then exit 0; fi
    say "building (once, about a minute; log: target/caxton-build.log) ..."
    began=$(mktemp "$root/target/began.XXXXXX")
    rm -f "$stamp"
    # The toolchain finds the JDK under this name wherever it lies; Maven stays on its own.
    if ! (cd "$root" && env "JAVA${java_major}_HOME=$java_home" \
      mvn -q -B -DskipTests -Dmaven.test.skip=true -Dformat=skip package > "$log" 2>&1 9>&-); then
      tail -n 40 "$log" >&2
      rm -f "$began"
      say "the build failed; the whole log is $log"
      exit 1
    fi
    mv "$began" "$stamp"
  ) 9> "$root/target/build.lock" || exit 1
}

# True if the training with stamp $1 was tried for this lib folder. What is installed came with its
# own, and its folders have the date of the installation.
trained() { [[ $1 -nt $lib || (-n $installed && -e $1) ]]; }

# Archives the classes a command loads, which halves its start: once for every new lib folder.
# Written aside, synced and renamed whole: a damaged archive crashes the JVM, and the JVM's own way of
# updating one in place can leave half of it.
train() {
  local tried=$out/trained-$java_major
  archive=$out/cli-$java_major.jsa
  if trained "$tried" || [[ ! -w $out ]]; then return 0; fi
  (
    if command -v flock > /dev/null; then flock 9; fi
    if trained "$tried"; then exit 0; fi
    touch "$tried"
    rm -f "$archive"
    # The command's exit code does not matter: an unknown command still loads most of them.
    "$java_home/bin/java" "${common[@]}" "${quick[@]}" -XX:ArchiveClassesAtExit="$archive.new" \
      -cp "$class_path" io.caxton.client.cli.Main train < /dev/null > /dev/null 2>&1 9>&- || true
    if [[ -e $archive.new ]]; then
      sync "$archive.new" 2> /dev/null || true
      mv "$archive.new" "$archive"
    fi
  ) 9> "$work/build.lock"
}

# What a server needs to start: its classes and how hot its methods got, from a short life of three
# nodes, once for every new lib folder. Halves the processor time until it serves (JDK 25 and newer).
train_server() {
  local tried=$out/server-trained-$java_major cache=$out/server-$java_major.aot
  ((java_major >= 25)) && [[ -z ${CAXTON_SERVER_OPTS:-} ]] || return 0
  # A second start waits for the first one's training, except where there is none to come.
  if [[ -w $out && (-z $installed || ! -e $tried) ]]; then (
    if command -v flock > /dev/null; then flock 9; fi
    if trained "$tried"; then exit 0; fi
    say "getting servers ready for fast starts (once, about half a minute) ..."
    touch "$tried"
    rm -f "$cache"
    "$java_home/bin/java" "${server[@]}" -XX:AOTCacheOutput="$cache.new" -cp "$class_path" \
      io.caxton.server.Main train < /dev/null > "$work/caxton-training.log" 2>&1 9>&- || true
    if [[ -e $cache.new ]]; then
      sync "$cache.new" 2> /dev/null || true
      mv "$cache.new" "$cache"
    fi
  ) 9> "$work/train.lock"; fi
  [[ -e $cache ]] || return 0
  server+=(-XX:AOTCache="$cache" -Xlog:aot*=off,cds*=off $server_trained_jit)
  # Else what did not get hot in that short life waits 250 times as long for the better compiler.
  if ((java_major == 25)); then
    server+=(-XX:+UnlockDiagnosticVMOptions -XX:Tier0ProfileDelayFactor=2 -XX:Tier2ProfileDelayFactor=2)
  fi
}

find_java
fresh || build
# What was trained is good for the same jars in the same order only: installed, one of them names the others.
if [[ -n $installed ]]; then class_path=$lib/caxton.jar; else class_path="$lib/*"; fi

case ${1:-} in
  server) kind=server main=io.caxton.server.Main ;;
  config | rescue | inspect) kind=quick main=io.caxton.server.Main ;;
  jepsen | sim) kind=bench main=io.caxton.jepsen.Main ;;
  bench) kind=bench main=io.caxton.client.cli.Main ;;
  *) kind=quick main=io.caxton.client.cli.Main ;;
esac
if [[ $main == io.caxton.jepsen.* && -n $installed ]]; then
  say "'$1' tests Caxton itself, and comes with its source tree only"
  exit 2
fi

common=(--enable-native-access=ALL-UNNAMED -Duser.language=en)
if ((java_major >= 23)); then common+=(--sun-misc-unsafe-memory-access=allow); fi
# What lives long gets smaller objects; an archive of classes is only good for the one or the other.
long=("${common[@]}")
if ((java_major >= 25)); then long+=(-XX:+UseCompactObjectHeaders); fi
# Huge pages for the heap, where Linux gives them to who asks: half the processor time under load.
huge_pages=/sys/kernel/mm/transparent_hugepage/enabled
if [[ -r $huge_pages && $(< "$huge_pages") != *'[never]'* ]]; then long+=(-XX:+UseTransparentHugePages); fi
# What lives short starts fast. The JVM logs to standard output, which is the command's: only its
# errors stay, on standard error, and none about the archive, without which it merely starts more slowly.
quick=(-XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Xshare:auto
  -Xlog:disable -Xlog:all=error,cds*=off,aot*=off:stderr)
if [[ $kind == quick ]]; then
  train
  if [[ -e $archive ]]; then quick+=(-XX:SharedArchiveFile="$archive"); fi
fi
# The JVM refuses two collectors, and a heap that begins above its bound.
if [[ ${CAXTON_OPTS:-} =~ -XX:\+Use[A-Za-z0-9]+GC( |$) ]]; then server_gc=; fi
if [[ ${CAXTON_OPTS:-} == *-Xmx* ]]; then server_heap=${server_heap/-Xms448m/-Xms256m}; fi
read -ra server <<< "${CAXTON_SERVER_OPTS:-$server_heap $server_gc $server_jit}"
# A server that goes on after one of its threads ran out of memory would answer for half of itself.
server=("${long[@]}" -XX:+ExitOnOutOfMemoryError "${server[@]}" -Dcaxton.log=INFO)
# Netty's events for the flight recorder are slow to set up.
server+=(-Dio.grpc.netty.shaded.io.netty.jfr.enabled=false)
read -ra agent <<< "$agent_heap"
agent=("${common[@]}" "${quick[@]}" "${agent[@]}")

case ${1:-} in
  server | dev | cluster | demo | bench) train_server ;;
esac

server+=(-Xlog:gc,gc+phases=debug,gc+age=trace,gc+phases+ref=debug,gc+heap,gc+cpu:/tmp/g/%p.log:uptime)
case $kind in
  server) flags=("${server[@]}") ;;
  bench) flags=("${long[@]}" $bench_gc $server_jit) ;;
  quick) flags=("${common[@]}" "${quick[@]}") ;;
esac
# These hash gigabytes; only the better compiler uses the processor's instructions for that.
if [[ ${1:-} == backup || ${1:-} == store ]]; then flags+=(-XX:TieredStopAtLevel=4); fi
# A run starts a dozen servers, with flags of its own.
if [[ ${1:-} == jepsen ]]; then flags+=(-Dcaxton.start.caches="$out/jepsen-$java_major"); fi
if [[ -n ${CAXTON_OPTS:-} ]]; then
  read -ra more <<< "$CAXTON_OPTS"
  flags+=("${more[@]}")
fi

# Whoever starts further processes from Java starts them from these, with this java and class path.
export CAXTON_HOME=$root CAXTON_JAVA=$java_home/bin/java CAXTON_CLASS_PATH=$class_path
CAXTON_SERVER_FLAGS=$(printf '%s\n' "${server[@]}")
CAXTON_AGENT_FLAGS=$(printf '%s\n' "${agent[@]}")
export CAXTON_SERVER_FLAGS CAXTON_AGENT_FLAGS
# The JVM cannot tell whether standard error is a terminal.
if [[ -t 2 ]]; then export CAXTON_STDERR_TTY=1; else export CAXTON_STDERR_TTY=0; fi
# It reads arguments and file names in the locale's encoding, and loses what is not in it. A locale may
# be named and not installed, as ssh passes on those of other machines: what counts is what comes of it.
if [[ $OSTYPE == linux* && $(locale charmap 2> /dev/null) != UTF-8 ]]; then export LC_ALL=C.UTF-8; fi
exec "$CAXTON_JAVA" "${flags[@]}" -cp "$class_path" "$main" "$@"
