# shellcheck shell=bash disable=SC2154
# Packs the server and its Java runtime for pip and npm. bin/package sources this file, and defines out, version and say.

# The default limit of PyPI.
package_bytes_max=100000000
server_summary="The Caxton server and command, with a Java runtime"

# Copies the installation $1 to $2 without the JVM's caches, which would double its size. Neither format has links.
copy_server() {
  mkdir -p "$2"
  cp -RL "$1"/{bin,lib,tools,java,docs,README.md,NOTICE} "$2/"
  rm -f "$2"/java/lib/server/*.jsa
}

check_size() {
  local bytes
  bytes=$(wc -c < "$1")
  ((bytes <= package_bytes_max)) || { say "$1 has $bytes bytes, but the limit is $package_bytes_max" && exit 1; }
}

# Uses the virtualenv that has built the SDK's wheel.
server_wheel() {
  local tree=$out/wheel python=target/python/builder/bin/python platform
  local info=$tree/caxton_server-$version.dist-info
  platform=$("$python" -c 'import sysconfig; print(sysconfig.get_platform())' | tr .- __)
  copy_server "$1" "$tree/caxton_server"
  cp client/python/server/caxton_server.py "$tree/caxton_server/__init__.py"
  mkdir "$info"
  printf '%s\n' 'Metadata-Version: 2.1' 'Name: caxton-server' "Version: $version" "Summary: $server_summary" > "$info/METADATA"
  printf '%s\n' 'Wheel-Version: 1.0' 'Root-Is-Purelib: false' "Tag: py3-none-${platform/universal2/$(uname -m)}" > "$info/WHEEL"
  printf '%s\n' '[console_scripts]' 'caxton = caxton_server:main' > "$info/entry_points.txt"
  "$python" -m pip install --quiet --disable-pip-version-check 'wheel>=0.43,<1'
  "$python" -m wheel pack --dest-dir "$out" "$tree" > /dev/null
  rm -rf "$tree"
  check_size "$out"/caxton_server-*.whl
}

server_tarball() {
  local os cpu
  os=$(node -p process.platform) cpu=$(node -p process.arch)
  copy_server "$1" "$out/package"
  cat > "$out/package/package.json" << END
{
  "name": "caxton-server",
  "version": "$version",
  "description": "$server_summary",
  "bin": { "caxton": "bin/caxton" },
  "os": ["$os"],
  "cpu": ["$cpu"]
}
END
  tar -C "$out" --sort=name --owner=0 --group=0 --numeric-owner -czf "$out/caxton-server-$version-$os-$cpu.tgz" package
  rm -rf "$out/package"
  check_size "$out"/caxton-server-*.tgz
}
