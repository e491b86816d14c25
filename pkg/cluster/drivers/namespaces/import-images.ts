import { mkdir, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { containerdConfig } from '../../config/containerd-config.ts';
import { toolboxFor } from './toolbox.ts';

/** An image that gets another name. */
export interface Alias {
  readonly from: string;
  readonly to: string;
}

/**
 * Shell: prints a layout as an archive. 1 is tar's code for a file that changed meanwhile: clones share these files by links, and
 * a further one changes no byte. containerd compares each blob with its name.
 */
export const packLayout = `{ tar --warning=no-file-changed -C "$layout" -cf - blobs index.json oci-layout || [ $? = 1 ]; }`;

/** $0 is containerd's configuration, $1 the layout, $2 a log, $3 the folder of blobs; then come pairs of names. */
const script = `set -o pipefail
config=$0 layout=$1 log=$2 blobs=$3; shift 3
ctr() { command ctr -a /run/coxswain-import/containerd.sock -n k8s.io "$@"; }
mount -t tmpfs tmpfs /run && containerd -c "$config" >"$log" 2>&1 & pid=$!
for i in $(seq 1 500); do [ -S /run/coxswain-import/containerd.sock ] && ctr version >/dev/null 2>&1 && break; sleep 0.02; done
fail() { tail -5 "$log" >&2; exit 1; }
if [ -n "$layout" ]; then
  ${packLayout} | ctr images import $PLATFORMS - || fail
  [ -z "$(ctr images check | awk 'NR > 1 && !/ complete .* true *$/')" ] || { echo "an image was not unpacked" >&2; exit 1; }
fi
while [ $# -gt 0 ]; do ctr images tag "$1" "$2" > /dev/null || fail; shift 2; done
kill $pid; wait $pid
# One copy of each layer is enough: neither side writes to it again.
[ -z "$layout" ] || (cd "$layout/blobs/sha256" && ls "$blobs" | xargs ln -ft "$blobs") 2> /dev/null; true`;

export interface Imported {
  /** An OCI layout; absent when there are only aliases. */
  readonly layout?: string;
  readonly aliases?: readonly Alias[];
  /** Whether images that somebody has pulled are among them: those have no parts for other processors. */
  readonly onlyOwnPlatform?: boolean;
}

/**
 * Unpacks images into the containerd root `folder/root`, by a containerd that runs for that long in namespaces of its own:
 * its state and mounts end with it.
 */
export async function importImages(folder: string, { layout, aliases = [], onlyOwnPlatform }: Imported): Promise<void> {
  const root = path.join(folder, 'root');
  await mkdir(root, { recursive: true });
  const config = path.join(folder, 'config.toml');
  await writeFile(
    config,
    containerdConfig({ restrictOomScoreAdjust: true, root, state: '/run/coxswain-import' }).replace(
      'disabled_plugins = [',
      'disabled_plugins = ["io.containerd.grpc.v1.cri", ',
    ),
  );
  const blobs = path.join(root, 'io.containerd.content.v1.content/blobs/sha256');
  const names = aliases.flatMap(({ from, to }) => [from, to]);
  await toolboxFor(folder).mustRun(
    [
      ...['unshare', '-m', '-n', '-p', '-f', '--kill-child', '--mount-proc', '--', 'bash', '-c', script],
      ...[config, layout ?? '', path.join(folder, 'containerd.log'), blobs, ...names],
    ],
    {
      env: { PLATFORMS: onlyOwnPlatform === true ? '' : '--all-platforms' },
      fix: 'check that the disk has 2 GB free',
    },
  );
}
