#!/usr/bin/env bash
# Checks and builds the TypeScript SDK in client/typescript. bin/test and bin/package call this script.
#
#   bin/lib/typescript.sh                Runs lint and the short tests.
#   bin/lib/typescript.sh build          Compiles the SDK, its examples and its tests with strict tsc.
#   bin/lib/typescript.sh lint           Compiles, and runs ESLint and Prettier.
#   bin/lib/typescript.sh format         Formats the sources.
#   bin/lib/typescript.sh test [ARGS]    Runs the short tests. ARGS are options of node --test.
#   bin/lib/typescript.sh long [ARGS]    Runs every test.
#   bin/lib/typescript.sh pack FOLDER    Builds the npm tarball.
#
# The exit code is 77 if Node.js or npm is missing or too old.
set -euo pipefail
root=$(CDPATH='' cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
project=$root/client/typescript sources=(src test examples scripts eslint.config.js)
export npm_config_audit=false npm_config_fund=false npm_config_update_notifier=false

say() { printf 'bin/lib/typescript.sh: %s\n' "$*" >&2; }

# Enters the project. Its packages are installed again if the lock file changed.
prepare() {
  if ! command -v npm > /dev/null || ! node -e 'process.exitCode = +(parseInt(process.versions.node) < 26)'; then
    say "this command needs npm and Node.js 26 or newer"
    exit 77
  fi
  cd "$project"
  if ! cmp -s package-lock.json node_modules/.installed; then
    say "installing the build tools in client/typescript/node_modules ..."
    npm ci --include=dev --ignore-scripts
    cp package-lock.json node_modules/.installed
  fi
  PATH=$project/node_modules/.bin:$PATH
}

build() {
  if [[ -e build/built && -d dist &&
    -z $(find "${sources[@]}" ./*.json "$root/proto/src/main" -newer build/built -print -quit) ]]; then
    return
  fi
  # tsc does not remove the output of deleted sources.
  rm -rf build dist
  npm run --silent build
  tsc -p examples
  tsc -p test
  touch build/built
}

lint() {
  eslint --max-warnings 0 "${sources[@]}"
  prettier --check "${sources[@]}"
}

run_tests() {
  local report=target/surefire-reports/TEST-typescript.xml started=$SECONDS status=0
  mkdir -p "${report%/*}"
  node build/run-tests.js --test-reporter=spec --test-reporter-destination=stdout \
    --test-reporter=junit --test-reporter-destination=build/junit.xml "$@" || status=1
  # bin/test includes this report in its summary, which expects one enclosing suite.
  sed "s|<testsuites>|<testsuite name=\"typescript\" time=\"$((SECONDS - started))\">|
    s|</testsuites>|</testsuite>|" build/junit.xml > $report
  return $status
}

pack() {
  local folder
  folder=$(mkdir -p "$1" && CDPATH='' cd "$1" && pwd)
  prepare
  rm -rf dist
  npm run --silent build
  npm pack --ignore-scripts --loglevel=error --pack-destination "$folder"
}

case ${1:-}:$# in
  :0) prepare; build; lint; run_tests ;;
  build:1) prepare; build ;;
  lint:1) prepare; build; lint ;;
  format:1) prepare; prettier --write --log-level=warn "${sources[@]}" ;;
  test:*) prepare; build; run_tests "${@:2}" ;;
  long:*) prepare; build; CAXTON_LONG_TESTS=1 run_tests "${@:2}" ;;
  pack:2) pack "$2" ;;
  *) sed -n '2,12s/^# \{0,1\}//p' "${BASH_SOURCE[0]}" >&2; exit 2 ;;
esac
