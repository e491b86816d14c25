#!/bin/bash
# Downloads old major versions of the client libraries into .cache/clients (130 MB). Skips those that already exist,
# and those whose package manager is not installed.
set -euo pipefail
cd "$(dirname "$(readlink -f "$0")")/../../../.."
folder=$PWD/.cache/clients

# Usage: fetch NAME PACKAGE_MANAGER ARGUMENT...
fetch() {
  local target=$folder/$1
  if [ -e "$target" ] || ! command -v "$2" > /dev/null; then return; fi
  rm -rf "$target.new"
  mkdir -p "$target.new"
  "from_$2" "$target.new" "${@:3}"
  mv "$target.new" "$target"
}

from_npm() {
  npm install --prefix "$1" --no-audit --no-fund --ignore-scripts --loglevel=error "$2" > /dev/null
}

from_python3() {
  python3 -m pip install --quiet --disable-pip-version-check --no-warn-conflicts --no-compile --target "$1" "${@:2}"
}

from_mvn() {
  cat > "$1/pom.xml" <<POM
<project>
  <modelVersion>4.0.0</modelVersion>
  <groupId>test.coxswain</groupId><artifactId>client</artifactId><version>0</version>
  <dependencies>
    <dependency><groupId>$2</groupId><artifactId>$3</artifactId><version>$4</version></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-nop</artifactId><version>1.7.36</version></dependency>
  </dependencies>
</project>
POM
  mvn -q -B -f "$1/pom.xml" org.apache.maven.plugins:maven-dependency-plugin:3.11.0:copy-dependencies \
    -DoutputDirectory="$1"
}

fetch client-node-0.16 npm @kubernetes/client-node@0.16.3
fetch python-12 python3 kubernetes==12.0.1 'urllib3<2'
# The version in Spark 3.5. BouncyCastle is an optional dependency, so Maven leaves it out.
fetch fabric8-6 mvn io.fabric8 kubernetes-client 6.7.2
fetch client-java-13 mvn io.kubernetes client-java 13.0.2
