import { existsSync, readdirSync, readFileSync, readlinkSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { testIdempotence } from '../../../pkg/base/testing/idempotence.ts';
import { FaultyRun } from '../../../pkg/base/testing/faulty-run.ts';
import { pods } from '../../../pkg/client/resources.ts';
import type { Container, Pod, Volume } from '../../../pkg/generated/types/core-v1.ts';
import { KubeletRig } from '../../../pkg/kubelet/testing/kubelet-rig.ts';

// Time is virtual, but each of hundreds of kubelets starts with real files.
jest.setTimeout(600_000);

const stepSeconds = 0.2;
const lifetimeSeconds = 3;

const container = (name: string, more: object = {}): Container => ({ name, image: 'busybox:1', ...more });
const data: readonly Volume[] = [{ name: 'data', emptyDir: {} }];

/** Containers that exit with 0 each time they run. */
const finite = ['init', 'job'];

/** Successive kubelets on one node. Each starts after the previous one was killed. */
class Lives {
  readonly rig = new KubeletRig();
  #playing = Promise.resolve();

  async run(faultyRun: FaultyRun): Promise<void> {
    const { rig } = this;
    await this.#playing;
    rig.server.cutWatches();
    rig.startKubelet(faultyRun);
    for (let passed = 0; passed < lifetimeSeconds && !faultyRun.wasKilled; passed += stepSeconds) {
      this.#playing = rig.advanceSeconds(stepSeconds);
      await this.#playing;
      for (const name of finite)
        if (rig.runtime.named(name)[0]?.state === 'CONTAINER_RUNNING') rig.runtime.exit(name, 0);
    }
    if (!faultyRun.wasKilled) await rig.stopKubelet();
  }

  get directory(): string {
    return path.join(this.rig.directory, 'pods');
  }
  get dataDir(): string {
    return path.join(this.directory, this.rig.pod('web')?.metadata.uid ?? '', 'volumes/kubernetes.io~empty-dir/data');
  }
  /** The logs that have symlinks for log collectors. */
  get #linked(): ReadonlySet<string> {
    const links = path.join(this.rig.directory, 'links');
    return new Set(readdirSync(links).map((name) => readlinkSync(path.join(links, name))));
  }
  get outcome(): unknown {
    const states = ({ status }: Pod): readonly string[] =>
      [...(status?.initContainerStatuses ?? []), ...(status?.containerStatuses ?? [])].map(
        ({ name, state }) => `${name}: ${Object.keys(state ?? {}).join()}`,
      );
    return {
      // No container runs more often than it should.
      starts: [...this.rig.runtime.starts].sort(),
      pods: this.rig.server.all(pods).map((pod) => [pod.metadata.name, pod.status?.phase, ...states(pod)]),
      files: existsSync(this.dataDir)
        ? readdirSync(this.dataDir).map((name) => [name, readFileSync(path.join(this.dataDir, name), 'utf8')])
        : undefined,
      directories: readdirSync(this.directory).length,
      links: this.rig.runtime.running.filter(({ logPath }) => this.#linked.has(logPath)).length,
      logs: readdirSync(path.join(this.rig.directory, 'logs')).length,
    };
  }
}

type NamedSpecs = readonly (readonly [name: string, spec: Partial<Pod['spec']>])[];

async function node(...specs: NamedSpecs): Promise<Lives> {
  const lives = new Lives();
  await lives.rig.prepare();
  for (const [name, spec] of specs) lives.rig.run(name, spec);
  return lives;
}

testIdempotence<Lives>('a pod that runs on, and one that runs once', {
  world: async () => node(['web', { volumes: data }], ['job', { restartPolicy: 'Never' }]),
  directory: ({ rig }) => rig.directory,
  run: async (lives, faultyRun) => lives.run(faultyRun),
  outcome: ({ outcome }) => outcome,
  changes: { 'files of an emptyDir': ({ dataDir }) => writeFileSync(path.join(dataDir, 'mine'), 'x') },
  end: async ({ rig }) => rig.end(),
});

interface Change {
  readonly pods: NamedSpecs;
  readonly change: (rig: KubeletRig) => unknown;
}

const afterNine = [{ action: 'RestartAllContainers', exitCodes: { operator: 'In', values: [9] } }];
const changes: Readonly<Record<string, Change>> = {
  'a container asks to restart all of them': {
    pods: [
      [
        'web',
        {
          restartPolicy: 'Never',
          initContainers: [container('init')],
          containers: [container('a', { restartPolicy: 'Never', restartPolicyRules: afterNine }), container('b')],
        },
      ],
    ],
    change: ({ runtime }) => runtime.exit('a', 9),
  },
  'a container that ends well when it is told to gets another image': {
    pods: [['web', { restartPolicy: 'OnFailure' }]],
    change: ({ runtime, server }) => {
      runtime.polite.add('web');
      const containers = [container('web', { image: 'busybox:2' })];
      server.change(pods, 'default/web', (pod) => ({ ...pod, spec: { ...pod.spec, containers } }));
    },
  },
  'the sandbox of a container that ends well when it is told to is lost': {
    pods: [['web', { restartPolicy: 'OnFailure', initContainers: [container('init')] }]],
    change: ({ runtime }) => {
      runtime.polite.add('web');
      runtime.loseSandboxes({ areProcessesLeft: true });
    },
  },
  'a pod is deleted': {
    pods: [['web', { initContainers: [container('init')], volumes: data }]],
    change: async (rig) => rig.delete('web'),
  },
};

/** Only runtime calls and API requests count here. Kills between file writes are tested above. */
const noDirectory = '/nowhere';

test.each(Object.entries(changes))(
  '%s: the next kubelet completes the work of one that was killed',
  async (_, { pods: specs, change }) => {
    /** Runs a kubelet, optionally kills a second one, runs a final one, and returns the resulting state. */
    const after = async (killedAtWrite?: number): Promise<unknown> => {
      const lives = await node(...specs);
      const run = async (limits = {}): Promise<boolean> => {
        const faultyRun = new FaultyRun(noDirectory, limits);
        await faultyRun.live(async () => lives.run(faultyRun));
        return faultyRun.wasKilled;
      };
      await run();
      await change(lives.rig);
      const wasKilled = await run({ killedAtWrite });
      if (wasKilled) await run();
      const { outcome } = lives;
      await lives.rig.end();
      return wasKilled || killedAtWrite === undefined ? outcome : undefined;
    };
    const expected = await after();
    for (let killedAtWrite = 0; ; killedAtWrite++) {
      const outcome = await after(killedAtWrite);
      if (outcome === undefined) break;
      expect({ killedAtWrite, outcome }).toEqual({ killedAtWrite, outcome: expected });
    }
  },
);
