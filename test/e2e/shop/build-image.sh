#!/bin/bash
# Usage: build-image.sh DIRECTORY
#
# Writes DIRECTORY/shop.tar, which has the programs of example/Dockerfile. It needs apt and pip, but no registry.
set -euo pipefail
here=$(dirname "$(readlink -f "$0")")
example=$here/example
architecture=$(dpkg --print-architecture)
mkdir -p "$1"
cd "$1"
exec 9> lock
flock 9

checksum() { cat "$@" | sha256sum | cut -d' ' -f1; }
in_image() { unshare --map-root-user --root=root "$@"; }

build_programs_layer() {
  local packages
  mapfile -t packages < "$example/packages.txt"
  rm -rf root
  # PostgreSQL's JIT compiler and the tools of the packages' installation scripts would double the size.
  DEPENDENCIES_EXCEPT='llvm|libz3|perl|locales|l10n|^systemd|^dpkg|^libjs-' \
    "$here/../../support/fetch-debian.sh" root trixie "$architecture" base-files coreutils dash "${packages[@]}"
  python3 -m pip install --quiet --no-deps --no-compile --target=root/usr/lib/python3/dist-packages \
    --requirement="$example/requirements.txt"
  rm -rf root/usr/share/{doc,man,locale} root/usr/lib/postgresql/*/lib/bitcode
  printf '%s\n' root:x:0:0::/root:/bin/sh nobody:x:65534:65534::/tmp:/bin/sh > root/etc/passwd
  # Importing compiles the modules. Otherwise, each start of a container would.
  in_image /usr/bin/python3 -c 'import flask, kopf.cli, psycopg2, redis, sqlalchemy.dialects.postgresql, waitress'
  tar --create --owner=0 --group=0 --file=programs.tar --directory=root .
  rm -rf root
}

write_archive() {
  tar --create --owner=0 --group=0 --mode=a+rX --file=app.tar --directory="$example" app
  cat > config.json << EOF
{
  "architecture": "$architecture",
  "os": "linux",
  "config": {"User": "65534", "WorkingDir": "/app", "Env": ["PATH=/usr/lib/postgresql/17/bin:/usr/bin"]},
  "rootfs": {"type": "layers", "diff_ids": ["sha256:$(checksum programs.tar)", "sha256:$(checksum app.tar)"]}
}
EOF
  echo '[{"Config": "config.json", "RepoTags": ["shop:test"], "Layers": ["programs.tar", "app.tar"]}]' > manifest.json
  tar --create --file=shop.tar manifest.json config.json programs.tar app.tar
}

# is_current NAME INPUT...: whether the file NAME has the checksum of the inputs.
is_current() { [ -e "$1" ] && [ "$(< "$1")" = "$(checksum "${@:2}")" ]; }

inputs=("$here/build-image.sh" "$example"/*.txt)
if ! is_current programs.sum "${inputs[@]}"; then
  rm -f programs.sum
  build_programs_layer
  checksum "${inputs[@]}" > programs.sum
fi
inputs+=("$example"/app/*)
if ! is_current shop.sum "${inputs[@]}"; then
  rm -f shop.sum
  write_archive
  checksum "${inputs[@]}" > shop.sum
fi
