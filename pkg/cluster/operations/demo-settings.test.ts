import { replaceExports } from '../../base/testing/simulated-host/simulated-host.ts';
import type { ClusterSpec } from '../model/settings/cluster-spec.ts';

const host = { digest: undefined as string | undefined, hasSubordinateIds: true, lookups: 0 };
replaceExports('cluster/images/outbound/registry-digest', {
  resolveTag: async () => {
    host.lookups++;
    return host.digest;
  },
});
replaceExports('cluster/host/user-namespace', {
  isRoot: () => false,
  mappableRanges: () => (host.hasSubordinateIds ? {} : undefined),
});

let lines: string[] = [];
beforeEach(() => {
  Object.assign(host, { digest: `sha256:${'0'.repeat(64)}`, hasSubordinateIds: true, lookups: 0 });
  lines = [];
});

async function settings(spec: ClusterSpec, env = {}): Promise<ClusterSpec> {
  const { demoSettings } = await import('./demo-settings.ts');
  return demoSettings(spec, { env, print: (line) => lines.push(line) });
}

test('a host with a registry and subordinate IDs gets no substitute', async () => {
  expect(await settings({})).toEqual({});
  expect(lines).toEqual([]);
});

test('without a registry the cluster is offline, unless the user has ruled that out', async () => {
  host.digest = undefined;
  expect(await settings({})).toEqual({ offline: true });
  expect(lines).toEqual([expect.stringContaining('--offline')]);
  expect(await settings({ offline: false })).toEqual({ offline: false });
});

test('without subordinate IDs, the official nginx runs as root', async () => {
  host.hasSubordinateIds = false;
  expect(await settings({})).toEqual({ substituteRoot: true });
  expect(lines[0]).toContain('--substitute-root');
  expect(await settings({ substituteRoot: false })).toEqual({ substituteRoot: false });
});

test('an offline demo asks no registry', async () => {
  expect(await settings({}, { COXSWAIN_OFFLINE: '1' })).toEqual({});
  expect(await settings({ offline: true })).toEqual({ offline: true });
  expect(host.lookups).toBe(0);
});
