import { stacks } from '../../../pkg/layers.ts';
import { brokenRule, interfaceEntry } from './import-rules.ts';

test.each([
  ['pkg/client/a.ts', 'pkg/kubelet/a.ts', 'layer 2 is below layer 3'],
  ['pkg/kubelet/a.ts', 'pkg/scheduler/a.ts', 'components do not import each other'],
  ['pkg/addons/dns/a.ts', 'pkg/addons/ingress/a.ts', 'components do not import each other'],
  ['pkg/controller/a.ts', 'pkg/etcd/client/a.ts', 'pkg/etcd/client is only for pkg/apiserver/storage'],
  ['pkg/kubelet/pod/a.ts', 'pkg/kubelet/work/a.ts', 'pkg/kubelet/pod is below pkg/kubelet/work'],
  ['pkg/kubelet/work/a.ts', 'pkg/kubelet/a.ts', 'pkg/kubelet/work is below pkg/kubelet'],
  ['pkg/cluster/modes/quick/a.ts', 'pkg/cluster/drivers/docker/a.ts', 'pkg/cluster/modes is below pkg/cluster/drivers'],
  ['pkg/cluster/a.ts', 'pkg/node/quick/a.ts', 'components do not import each other'],
  ['pkg/node/quick/a.ts', 'pkg/cluster/drivers/a.ts', 'components do not import each other'],
  ['pkg/unlisted/a.ts', 'pkg/base/a.ts', 'the file belongs to no package'],
  ['pkg/kubelet/work/a.ts', 'pkg/kubelet/pod/a.ts', undefined],
  ['pkg/libraries/embedded/a.ts', 'pkg/scheduler/a.ts', undefined],
])('%s imports %s: %s', (file, target, rule) => {
  expect(brokenRule(file, target)).toBe(rule);
});

test.each([
  ['pkg/cluster/a.ts', 'pkg/kubelet/work/a.ts', 'private'],
  ['pkg/cluster/a.ts', 'pkg/kubelet/contracts/a.ts', 'pkg/kubelet/contracts'],
  ['pkg/cluster/a.ts', 'pkg/cluster/builder/engine/a.ts', 'private'],
  ['pkg/libraries/embedded/a.ts', 'pkg/tools/what-if/a.ts', 'private'],
  ['pkg/kubelet/a.ts', 'pkg/kubelet/work/a.ts', undefined],
  ['pkg/kubelet/a.ts', 'pkg/base/a.ts', undefined],
  ['cmd/kubelet/main.ts', 'pkg/kubelet/work/a.ts', undefined],
])('%s imports %s through the entry %s', (file, target, entry) => {
  expect(interfaceEntry(file, target)).toBe(entry);
});

test.each(Object.entries(stacks))('no directory of %s is both above and below another', (_, subpackages) => {
  const directories = subpackages.map((name) => name.split('/')[0]);
  const order = directories.filter((directory, index) => directory !== directories[index - 1]);
  expect(order).toEqual([...new Set(order)]);
});
