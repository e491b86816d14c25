import { spawnSync } from 'node:child_process';
import * as fc from 'fast-check';
import { hostFeature, testWith } from '../../../pkg/base/testing/host-features.ts';
import type { RenderOptions } from '../../../pkg/proxy/render-options.ts';
import type { ServicePortModel } from '../../../pkg/proxy/service-model.ts';
import { NftablesWriter } from '../../../pkg/proxy/nftables/nftables-writer.ts';

const options: RenderOptions = {
  podTraffic: { kind: 'range', range: '172.16.0.0/16' },
  masqueradeAll: false,
  masqueradeBit: 14,
  nodePortIps: { allBut: undefined },
  nodeIps: ['192.168.1.101'],
};

/** A writer that records its scripts instead of running them. */
function recording(): { readonly writer: NftablesWriter; readonly scripts: string[] } {
  const scripts: string[] = [];
  const run = (
    _: string,
    __: readonly string[],
    script: string,
  ): Promise<{ code: number; stdout: string; stderr: string }> => {
    scripts.push(script);
    return Promise.resolve({ code: 0, stdout: '', stderr: '' });
  };
  return { writer: new NftablesWriter(run, 'IPv4'), scripts };
}

/** Runs the scripts in a new network namespace and returns the resulting ruleset, sorted. */
function kernelAfter(scripts: readonly string[]): readonly string[] {
  const steps = scripts.map((script) => `nft -f - <<'END' || exit 1\n${script}END`);
  const shell = [...steps, 'nft -s list table ip kube-proxy'].join('\n');
  const { status, stdout, stderr } = spawnSync('unshare', ['-n', 'sh', '-c', shell], { encoding: 'utf8' });
  expect([status, stderr]).toEqual([0, '']);
  const parts = stdout.replace(/elements = \{([^}]*)\}/g, (_, list: string) =>
    list
      .split(',')
      .map((element) => element.trim())
      .sort()
      .join('\n'),
  );
  return parts
    .split('\n\t}\n')
    .map((part) => part.trim().replace(/^table.*\n\s*/, ''))
    .sort();
}

type State = ReadonlyMap<number, readonly ServicePortModel[]>;

/** A sequence of single-Service changes: each has one or two ports or is deleted. Some share an external address. */
const changesOfOne = fc.array(
  fc.record({
    n: fc.integer({ min: 1, max: 3 }),
    ports: fc.integer({ min: 0, max: 2 }),
    backends: fc.uniqueArray(fc.integer({ min: 2, max: 4 }), { maxLength: 2 }),
    external: fc.constantFrom([], ['198.51.100.1']),
    affinitySeconds: fc.constantFrom(0, 10),
  }),
  { minLength: 2, maxLength: 8 },
);
const portsOf = (state: State): readonly ServicePortModel[] =>
  [...state].sort(([a], [b]) => a - b).flatMap(([, ports]) => ports);

const usable = spawnSync('unshare', ['-n', 'nft', 'add', 'table', 'ip', 'kube-proxy']).status === 0;

// Needs root and the kernel's nf_tables.
testWith(hostFeature('nftables as root', usable))(
  'changes of single Services leave the kernel with what all rules at once would give',
  async () => {
    let small = 0;
    await fc.assert(
      fc.property(changesOfOne, async (changes) => {
        const { writer, scripts } = recording();
        await writer.write([], options, true);
        const state = new Map<number, readonly ServicePortModel[]>();
        for (const { n, ports, backends, external, affinitySeconds } of changes) {
          const gone = state.get(n) ?? [];
          const came = Array.from(
            { length: ports },
            (_, port): ServicePortModel => ({
              ...{
                id: `a/s${n}:${port}`,
                service: `a/s${n}`,
                protocol: 'TCP',
                clusterIp: `10.96.0.${n}`,
                port: 80 + port,
              },
              ...{ nodePort: 0, externalIps: external, loadBalancerIps: [], sourceRanges: [], affinitySeconds },
              ...{ externalLocal: false, internalLocal: false, healthPort: 0, readyHere: [], serving: [], local: [] },
              cluster: backends.map((last) => ({ ip: `172.16.1.${last}`, port: 8080, local: false })),
            }),
          );
          state.set(n, came);
          if ((await writer.change({ gone, came })) === undefined) await writer.write(portsOf(state), options, false);
          else small++;
        }
        const atOnce = recording();
        await atOnce.writer.write(portsOf(state), options, true);
        expect(kernelAfter(scripts)).toEqual(kernelAfter(atOnce.scripts));
        expect(writer.ruleCounts).toEqual(atOnce.writer.ruleCounts);
      }),
      { numRuns: 20 },
    );
    expect(small).toBeGreaterThan(10);
  },
  120_000,
);

test('a change to one Service does not touch the rules of others', async () => {
  const { writer, scripts } = recording();
  const port = (n: number, backend: string): ServicePortModel => ({
    ...{ id: `a/s${n}`, service: `a/s${n}`, protocol: 'TCP', clusterIp: `10.96.0.${n}`, port: 80 },
    ...{ nodePort: 0, externalIps: [], loadBalancerIps: [], sourceRanges: [], affinitySeconds: 0 },
    ...{ externalLocal: false, internalLocal: false, healthPort: 0, readyHere: [], serving: [], local: [] },
    cluster: [{ ip: backend, port: 8080, local: false }],
  });
  const [one, two] = [port(1, '172.16.1.2'), port(2, '172.16.1.2')];
  await writer.write([one, two], options, true);
  expect(await writer.change({ gone: [two], came: [{ ...two }] })).toBe(false);
  expect(await writer.change({ gone: [two], came: [port(2, '172.16.1.3')] })).toBe(true);
  expect(scripts).toHaveLength(2);
  expect(scripts[1]).toContain('a/s2');
  expect(scripts[1]).not.toContain('a/s1');
});
