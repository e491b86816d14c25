// npx tsx deploy/images/list-packages.ts   Rewrites packages.list with the current versions of Debian's packages.
import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { fetchIndex } from '../../pkg/cluster/rootfs/package-index.ts';
import { groupSuites, type IndexedPackage, type PackageGroup } from '../../pkg/cluster/rootfs/package-list.ts';
import { packageSources } from '../../pkg/cluster/rootfs/package-sources.ts';

const nginx = 'nginx-common libc6 libcrypt1 zlib1g bash libtinfo6';
const wanted: Readonly<Record<PackageGroup, string>> = {
  rootfs: `base-files bash dash coreutils findutils diffutils grep sed mawk tar gzip pigz zstd hostname libc-bin
    ncurses-base ncurses-bin bsdextrautils
    netbase ca-certificates util-linux mount procps sysvinit-utils e2fsprogs busybox-static vim-tiny vim-common jq curl
    openssl tini containerd crun runc containernetworking-plugins kubectl iptables nftables iproute2 conntrack ipset
    ipvsadm slirp4netns keepalived haproxy libjemalloc2 libstdc++6 libatomic1
    dpkg tcc musl-dev linux-libc-dev make bzip2
    nodejs node-acorn node-cjs-module-lexer node-minimatch node-brace-expansion node-balanced-match node-undici`,
  docker: 'docker.io docker-cli',
  trixie: `nginx ${nginx} libpcre2-8-0 libssl3t64 libzstd1 busybox-static`,
  bookworm: `nginx ${nginx} libpcre2-8-0 libssl3`,
  bullseye: `nginx-light ${nginx} libpcre3 libssl1.1`,
};

/** Only shared library dependencies are needed, because no maintainer script runs. */
const isLibrary = (name: string): boolean =>
  /^lib|^zlib/.test(name) && !/-(dev|common|base|config|runtime)$/.test(name);

function withLibraries(names: readonly string[], index: ReadonlyMap<string, IndexedPackage>): Set<string> {
  const all = new Set(names);
  for (const name of all)
    for (const dependency of index.get(name)?.depends ?? [])
      if (isLibrary(dependency) && index.has(dependency)) all.add(dependency);
  return all;
}

async function main(): Promise<void> {
  const lines: string[] = [];
  const sources = packageSources(process.env, { deployDirectory: path.dirname(__dirname) });
  const namesOf = (group: PackageGroup): readonly string[] => wanted[group].split(/\s+/);
  for (const suite of new Set(Object.values(groupSuites)))
    for (const architecture of ['amd64', 'arm64']) {
      const found = await fetchIndex(sources.mirror, { suite, architecture, notBeforeMs: 0 }, sources);
      if (found === undefined) throw new Error(`the archive does not have ${suite} for ${architecture}`);
      const index = found.packages;
      if (architecture === 'amd64') lines.push(`published ${suite} ${new Date(found.dateMs).toISOString()}\n`);
      for (const group of Object.keys(wanted) as PackageGroup[]) {
        if (groupSuites[group] !== suite) continue;
        const names = group === suite ? new Set(namesOf(group)) : withLibraries(namesOf(group), index);
        if (group === 'docker') for (const name of withLibraries(namesOf('rootfs'), index)) names.delete(name);
        for (const name of [...names].sort()) {
          const file = index.get(name);
          if (file === undefined) throw new Error(`${suite} has no package ${name}`);
          lines.push(`${group} ${architecture} ${file.sha256} ${file.path}\n`);
        }
      }
    }
  writeFileSync(path.join(__dirname, 'packages.list'), lines.join(''));
}

void main();
