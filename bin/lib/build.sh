# shellcheck shell=bash disable=SC2154
# Builds a source tree for bin/caxton, which sources this file and defines root, out and say.
# A part is a folder of jars in target/caxton. Its stamp has the time at which its last build began.

# Sets the Maven module that assembles part $1, the modules that it is made from, and its stamp.
describe_part() {
  sources=(proto state-machine raft-server client client/cli)
  stamp=$out/built-$1
  case $1 in
    lib) module=raft-server/distribution stamp=$out/built ;;
    tools) module=jepsen-tests/tools sources+=(jepsen-tests/tools) ;;
    jepsen) module=jepsen-tests sources+=(jepsen-tests/tools jepsen-tests) ;;
  esac
}

# Sets `modules` and `stamps` for those of the given parts that are missing or out of date.
find_stale() {
  local part module sources stamp
  modules='' stamps=()
  for part in "$@"; do
    describe_part "$part"
    if [[ -e $stamp && -d $out/$part ]]; then
      [[ ${CAXTON_BUILD:-} != never ]] || continue
      [[ -n $(cd "$root" && find pom.xml "$module/pom.xml" "${sources[@]/%//pom.xml}" \
        "${sources[@]/%//src/main}" -newer "$stamp" -print -quit) ]] || continue
    fi
    modules+=${modules:+,}$module stamps+=("$stamp")
  done
}

# Turns Maven's output into one line for each module and for every 50 downloads.
show_progress() {
  local line downloads=0 building='Building Caxton: (.*) [0-9][^ ]* +\[([0-9]+)/([0-9]+)\]'
  while IFS= read -r line; do
    if [[ $line =~ $building ]]; then
      # The parent POM is Maven's first module and builds nothing.
      say "  [$((BASH_REMATCH[2] - 1))/$((BASH_REMATCH[3] - 1))] ${BASH_REMATCH[1]} (at $SECONDS s)"
    elif [[ $line == *'Downloaded from '* ]] && ((++downloads % 50 == 0)); then
      say "  downloaded $downloads files (at $SECONDS s)"
    elif [[ $line == 'mvnw: '* ]]; then
      say "  ${line#mvnw: }"
    fi
  done
}

build_parts() {
  local modules stamps stamp log=$root/target/caxton-build.log began=$root/target/build-began
  find_stale "$@"
  [[ -n $modules ]] || return 0
  if ! mkdir -p "$root/target" 2> /dev/null || [[ ! -w $root/target ]]; then
    say "Caxton must be built first, but $root/target is not writable. Use a clone that you own."
    exit 1
  fi
  (
    # Concurrent calls build once: the second waits here and then finds nothing to do.
    if command -v flock > /dev/null && ! flock -n 9; then
      say "waiting for another build of this source tree ..."
      flock 9
    fi
    find_stale "$@"
    [[ -n $modules ]] || exit 0
    say "building from source (log: target/caxton-build.log)"
    touch "$began"
    rm -f "${stamps[@]}"
    if ! (cd "$root" && bin/mvnw -B -T 2 -Dmaven.test.skip -pl "$modules" -am package < /dev/null 2>&1 9>&-) |
      tee "$log" | show_progress; then
      tail -n 40 "$log" >&2
      say "the build failed; the whole log is $log"
      exit 1
    fi
    touch -r "$began" "${stamps[@]}"
    say "built in $SECONDS s"
  ) 9> "$root/target/build.lock" || exit 1
}
