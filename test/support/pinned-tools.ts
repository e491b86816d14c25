/** The Debian packages that tests unpack into the checkout. They are downloaded and verified as the nodes' are. */
import { existsSync } from 'node:fs';
import { mkdir, mkdtemp, rename, rm } from 'node:fs/promises';
import path from 'node:path';
import { ignoreErrno } from '../../pkg/base/errors.ts';
import { hostArchitecture } from '../../pkg/cluster/host/architecture.ts';
import { fetchedNames, fetchPackages, missingRelease } from '../../pkg/cluster/rootfs/fetch-packages.ts';
import type { PinnedGroup } from '../../pkg/cluster/rootfs/package-list.ts';
import { packageSources } from '../../pkg/cluster/rootfs/package-sources.ts';
import { unpackPackages } from '../../pkg/cluster/rootfs/unpack-packages.ts';

function pins(suite: string, published: string, checksums: Readonly<Record<string, string>>): PinnedGroup {
  const pinned = Object.entries(checksums)
    .filter(([file]) => file.endsWith(`_${hostArchitecture().debian}.deb`))
    .map(([file, sha256]) => ({ path: `pool/main/${file}`, sha256 }));
  return { suite, publishedMs: { [suite]: Date.parse(published) }, pinned };
}

export const etcdPackages = pins('trixie', '2026-11-21T09:15:44Z', {
  'e/etcd/etcd-client_3.5.16-4_amd64.deb': '7eb67e305ba2ce523a5a0b29bf88750ded3f724769c7111a83382b7909f9977b',
  'e/etcd/etcd-server_3.5.16-4_amd64.deb': '0875921bb0d023f2af9b8e15cdfbe417a03e65731345fb832c40f9c2dd72967b',
  'e/etcd/etcd-client_3.5.16-4_arm64.deb': '56c3527045c4ddd0aca5a572897b9a72e43a015cb09a01c79acc08eda17904ca',
  'e/etcd/etcd-server_3.5.16-4_arm64.deb': '5e21469a4f59f1cb2ed7af9c6eb9dda7d9734809c011cfa8a39b34f82a161a32',
});

/** The nodes' runc needs a newer C library than many hosts have. */
export const runcPackages = pins('bookworm', '2026-07-11T10:16:37Z', {
  'r/runc/runc_1.1.5+ds1-1+deb12u1_amd64.deb': 'a00351f8c0318de0b424ecf5cd0fdb69880a89f3511cae4f6fff7de3e57881c5',
  'r/runc/runc_1.1.5+ds1-1+deb12u1_arm64.deb': '9cd43580a5e01bbcb57b662aa94df63914ffde088e9f739324cf0d6fb87c38c0',
});

/** Does nothing if `target` exists. Several processes can call it at once. */
export async function unpackPinned(group: PinnedGroup, target: string): Promise<void> {
  if (existsSync(target)) return;
  await mkdir(path.dirname(target), { recursive: true });
  const work = await mkdtemp(`${target}.`);
  try {
    const sources = packageSources(process.env, { deployDirectory: path.resolve(import.meta.dirname, '../../deploy') });
    if (!(await fetchPackages(work, group, sources, () => undefined))) throw missingRelease(group.suite, sources);
    const packages = fetchedNames(work).map((name) => path.join(work, name));
    const root = path.join(work, 'root');
    await mkdir(root);
    await unpackPackages(packages, root);
    await rename(root, target).catch(ignoreErrno('ENOTEMPTY'));
  } finally {
    await rm(work, { recursive: true, force: true });
  }
}
