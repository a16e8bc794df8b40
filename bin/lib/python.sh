#!/usr/bin/env bash
# Checks and builds the Python SDK in client/python. bin/test and bin/package call this script.
#
#   bin/lib/python.sh                 Runs lint and the short tests.
#   bin/lib/python.sh lint            Runs ruff and mypy.
#   bin/lib/python.sh format          Formats the sources.
#   bin/lib/python.sh test [ARGS]     Runs the short tests. ARGS go to pytest, in client/python.
#   bin/lib/python.sh long [ARGS]     Runs every test.
#   bin/lib/python.sh wheel FOLDER    Builds the wheel.
#
# PYTHON names the interpreter (default: python3). The exit code is 77 if it is missing or too old.
set -euo pipefail
root=$(CDPATH='' cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
project=$root/client/python venv=$root/target/python/venv python=${PYTHON:-python3}
bench=$root/jepsen-tests/tools/src/main/resources/io/caxton/jepsen/bench/workflow
export PIP_DISABLE_PIP_VERSION_CHECK=1
# mypy would hide the errors of modules that it finds through PYTHONPATH.
unset PYTHONPATH
# The tests start many workers, each of which would otherwise compile the agent frameworks again.
unset PYTHONDONTWRITEBYTECODE
export PYTHONPYCACHEPREFIX=$root/target/python/bytecode

say() { printf 'bin/lib/python.sh: %s\n' "$*" >&2; }

need_python() {
  # Debian ships ensurepip separately, and cannot create a virtualenv without it.
  if ! "$python" -c "import sys, ensurepip; sys.exit(sys.version_info < (3, 15))" 2> /dev/null; then
    say "this command needs Python 3.15 or newer with venv. Install it, or name it in PYTHON"
    exit 77
  fi
}

# Enters the project. The virtualenv is recreated if its path, its interpreter or the pins changed.
prepare() {
  local wanted
  need_python
  wanted=$(echo "$venv" && "$python" -VV && cat "$project/requirements-dev.txt")
  if [[ ! -x $venv/bin/python || $(cat "$venv/installed" 2> /dev/null) != "$wanted" ]]; then
    say "installing the test tools in target/python/venv ..."
    "$python" -m venv --clear "$venv"
    local pip=("$venv/bin/python" -m pip install --quiet --no-compile) pins=$project/requirements-dev.txt
    # uv is several times faster, but only pip reads a mirror from pip's configuration.
    { "${pip[@]}" -c "$pins" uv && "$venv/bin/uv" pip install --quiet --no-cache --python "$venv" -r "$pins"; } ||
      "${pip[@]}" -r "$pins"
    echo "$wanted" > "$venv/installed"
  fi
  cd "$project"
}

lint() {
  "$venv/bin/ruff" check --no-cache --config pyproject.toml . "$bench"
  "$venv/bin/ruff" format --no-cache --config pyproject.toml --check . "$bench"
  "$venv/bin/mypy" --strict --cache-dir "$root/target/python/mypy" src server examples benchmarks "$bench"/*.py
}

run_tests() {
  # Build the server now if necessary, so that the build does not count towards a test's timeout.
  "${CAXTON_COMMAND:-$root/bin/caxton}" --version > /dev/null
  # bin/test includes this report in its summary.
  PYTHONPATH=$project/src "$venv/bin/python" -m pytest -ra -o junit_suite_name=python \
    --junit-xml=target/surefire-reports/TEST-python.xml "$@"
}

build_wheel() {
  local builder=$root/target/python/builder
  need_python
  "$python" -m venv --clear "$builder"
  "$builder/bin/python" -m pip wheel --quiet --no-deps --wheel-dir "$1" "$project"
}

case ${1:-}:$# in
  :0) prepare; lint; run_tests ;;
  lint:1) prepare; lint ;;
  format:1) prepare; "$venv/bin/ruff" format --no-cache --config pyproject.toml . "$bench" ;;
  test:*) prepare; run_tests "${@:2}" ;;
  long:*) prepare; run_tests -m '' "${@:2}" ;;
  wheel:2) build_wheel "$2" ;;
  *) sed -n '2,11s/^# \{0,1\}//p' "${BASH_SOURCE[0]}" >&2; exit 2 ;;
esac
