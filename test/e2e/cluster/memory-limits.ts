// Memory limits must give the same results with and without cgroups, so both kinds of node run these tests.
import { expect, test } from '@jest/globals';
import { eventually } from './cluster.ts';

/** Runs kubectl and returns its output. Rejects if it fails. */
type Kubectl = (args: readonly string[], input?: string) => Promise<string>;

const timeoutMs = 300_000;
const write = (file: string, mebibytes: number): string => `dd if=/dev/zero of=${file} bs=1M count=${mebibytes}`;

function container(name: string, memory: string, script: string): object {
  return {
    name,
    image: 'busybox',
    command: ['sh', '-c', script],
    resources: { limits: { memory } },
    volumeMounts: [{ name: 'memory', mountPath: '/memory' }],
  };
}

/** Each entry has a pod's containers, and the reason for which each regular container ends. */
const outcomes: readonly (readonly [title: string, spec: object, reasons: string])[] = [
  [
    'files in /dev/shm count',
    { containers: [container('app', '20Mi', `${write('/dev/shm/a', 60)} && sleep 60`)] },
    'OOMKilled',
  ],
  [
    'files in memory count only for the container that wrote them',
    {
      containers: [
        container('app', '100Mi', `${write('/memory/a', 60)} && sleep 3`),
        container('sidecar', '20Mi', 'until [ -e /memory/a ]; do sleep 1; done; sleep 2; cat /memory/a > /dev/null'),
      ],
    },
    'Completed Completed',
  ],
  [
    "a container exceeds its limit with files, although its pod's limit holds",
    {
      containers: [
        container('app', '20Mi', `${write('/memory/a', 60)} && sleep 60`),
        container('sidecar', '200Mi', 'sleep 3'),
      ],
    },
    'OOMKilled Completed',
  ],
  [
    "an init container's files do not count for the next container",
    {
      initContainers: [container('init', '100Mi', write('/memory/a', 60))],
      containers: [container('app', '20Mi', 'sleep 3')],
    },
    'Completed',
  ],
  [
    'deleted files no longer count',
    {
      containers: [
        container('app', '40Mi', `for i in 1 2 3; do ${write('/dev/shm/a', 25)}; sleep 1; rm /dev/shm/a; done`),
      ],
    },
    'Completed',
  ],
];

export function testMemoryLimits(kubectl: Kubectl): void {
  /** Runs a pod to its end, and returns the reasons of its containers and the first one's log. */
  async function runPod(spec: object): Promise<{ readonly reasons: string; readonly log: string }> {
    const volumes = [{ name: 'memory', emptyDir: { medium: 'Memory' } }];
    const manifest = {
      apiVersion: 'v1',
      kind: 'Pod',
      metadata: { generateName: 'limited-' },
      spec: { restartPolicy: 'Never', volumes, ...spec },
    };
    const pod = (await kubectl(['create', '-f', '-', '-o', 'name'], JSON.stringify(manifest))).trim();
    const field = (path: string): Promise<string> => kubectl(['get', pod, '-o', `jsonpath={${path}}`]);
    const hasEnded = (phase: string): boolean => phase === 'Succeeded' || phase === 'Failed';
    await eventually('the pod has ended', () => field('.status.phase'), hasEnded, timeoutMs);
    const reasons = await field('.status.containerStatuses[*].state.terminated.reason');
    const log = await kubectl(['logs', pod, '--container=app']);
    await kubectl(['delete', pod, '--wait=false']);
    return { reasons, log };
  }

  test(
    'a container reads its memory limit from the cgroup files',
    async () => {
      const script = 'cd /sys/fs/cgroup; cat memory.max memory/memory.limit_in_bytes 2> /dev/null';
      const { log } = await runPod({ containers: [container('app', '20Mi', script)] });
      expect(log).toBe('20971520\n');
    },
    timeoutMs,
  );

  test.each(outcomes)(
    'memory limits: %s',
    async (_, spec, reasons) => {
      expect((await runPod(spec)).reasons).toBe(reasons);
    },
    timeoutMs,
  );
}
