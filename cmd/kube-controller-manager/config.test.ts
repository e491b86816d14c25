import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { parseOptions } from '../../pkg/base/options.ts';
import { temporaryDirectory } from '../../pkg/base/testing/temporary-directory.ts';
import type { ApiClient } from '../../pkg/client/api-client.ts';
import { podDisruptionBudgets } from '../../pkg/client/resources.ts';
import type { ControllerFactory } from '../../pkg/controller/contracts.ts';
import { controllers, type ControllerOptions } from '../../pkg/controller/registry.ts';
import { withRig } from '../../pkg/controller/testing/rig.ts';
import { controllerOptions } from './config.ts';
import { optionRows } from '../../pkg/controller/flags/options.ts';
import { tuningRows } from '../../pkg/controller/flags/tuning-options.ts';

const optionsOf = (...flags: readonly string[]): ControllerOptions =>
  controllerOptions(parseOptions({ name: 'test', version: '1', description: '', rows: optionRows }, flags), {
    server: '',
  });

test('each --concurrent-*-syncs flag names its own controller', () => {
  const flags = tuningRows.filter(({ name }) => name.endsWith('-syncs')).map(({ name }) => `--${name}=3`);
  const named = Object.keys(optionsOf(...flags).workers);
  expect(named).toHaveLength(flags.length);
  expect(controllers.map(({ name }) => name)).toEqual(expect.arrayContaining(named));
});

test('flags override only their own settings', () => {
  const flags = [
    '--horizontal-pod-autoscaler-tolerance=0.02',
    '--namespace-sync-period=10s',
    '--disable-force-detach-on-timeout',
  ];
  expect(optionsOf(...flags)).toEqual({
    ...optionsOf(),
    autoscalerTolerance: 0.02,
    namespacePeriodMs: 10_000,
    neverForcesDetach: true,
  });
});

test('--concurrent-disruption-syncs is the number of budgets that are synced at once', async () => {
  const entry = controllers.find(({ name }) => name === 'disruption-controller');
  const options = optionsOf('--concurrent-disruption-syncs=2');
  const create = entry?.make(options) as ControllerFactory;
  let [writing, most] = [0, 0];
  let release = (): void => undefined;
  const released = new Promise<void>((resolve) => (release = resolve));
  const held: ControllerFactory = (context) => {
    const update = async (...args: Parameters<ApiClient['update']>): Promise<unknown> => {
      most = Math.max(most, ++writing);
      await released;
      return context.client.update(...args).finally(() => writing--);
    };
    return create({ ...context, workers: options.workers['disruption-controller'], client: { update } as ApiClient });
  };
  await withRig([held], async (rig) => {
    const type = { apiVersion: 'policy/v1', kind: 'PodDisruptionBudget' } as const;
    const names = ['a', 'b', 'c', 'd'];
    for (const name of names)
      rig.server.seed(podDisruptionBudgets, { ...type, metadata: { name, namespace: 'ns' }, spec: {} });
    await rig.until('two writes wait', () => writing >= 2);
    release();
    await rig.until('all budgets have a status', () =>
      rig.server.all(podDisruptionBudgets).every(({ status }) => status?.conditions !== undefined),
    );
    expect(most).toBe(2);
  });
});

test('the template of a recycler pod needs a volume', () => {
  const file = path.join(temporaryDirectory('recycler-'), 'pod.yaml');
  const load = (text: string): unknown => {
    writeFileSync(file, text);
    return optionsOf(`--pv-recycler-pod-template-filepath-nfs=${file}`).nfsRecyclerTemplate;
  };
  expect(load('spec: {volumes: [{name: v}]}')).toEqual({ spec: { volumes: [{ name: 'v' }] } });
  expect(() => load('spec: {}')).toThrow('does not contain any volume(s)');
  expect(() => load('spec: {')).toThrow('is not valid YAML or JSON');
});
