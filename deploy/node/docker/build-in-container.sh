#!/bin/bash
# build-in-container.sh BUNDLE   Runs in a container of builder.dockerfile, for hosts that cannot build the image of a node: makes
# /var/lib/coxswain/cache/node.tar by the same steps as on Debian. That folder is a volume, which keeps packages and parts for the next build.
set -euo pipefail
cd "$(dirname "$0")/../../.."
# Archives that are made on Windows know no programs.
find deploy -name '*.sh' -exec chmod 755 {} +
. deploy/images/compiled-code.sh
compile_again dist/coxswain
exec node "dist/$1" cluster node-image --state-dir=/var/lib/coxswain
